package io.distributedlock.sample.lab;

import io.distributedlock.sample.lab.instance.StoreAddress;
import io.distributedlock.sample.server.StoreKind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/** The stores that the laboratory offers: the shop's lock store, and its database. */
@Component
final class LabStores {

    private final Map<String, StoreAddress> stores = new LinkedHashMap<>();

    LabStores(Environment environment, JdbcConnectionDetails database) {
        StoreKind.of(environment.getRequiredProperty("lock.backend"))
                .map(kind -> new StoreAddress(kind.backend(), environment.getRequiredProperty(kind.addressKey())))
                .ifPresent(store -> stores.put(store.backend(), store));
        stores.put(
                "jdbc",
                new StoreAddress(
                        "jdbc",
                        database.getJdbcUrl(),
                        Objects.requireNonNullElse(database.getUsername(), ""),
                        Objects.requireNonNullElse(database.getPassword(), "")));
    }

    /** The shop's lock store comes first. */
    List<String> names() {
        return List.copyOf(stores.keySet());
    }

    StoreAddress get(String name) {
        return Objects.requireNonNull(stores.get(name));
    }
}
