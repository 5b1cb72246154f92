package io.distributedlock.sample.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Starts the store before any bean is created and stops it after the last is destroyed, so that locks are released
 * while the server is still up. Does nothing if the configuration names a server or selects in-memory locks.
 */
public final class StoreInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    private static final Logger log = LoggerFactory.getLogger(StoreInitializer.class);

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        // By default, H2 serves its file on all interfaces, and advertises a host name that may not resolve.
        System.setProperty("h2.bindAddress", "127.0.0.1");
        ConfigurableEnvironment environment = context.getEnvironment();
        String backend = environment.getRequiredProperty("lock.backend");
        Optional<StoreKind> kind = StoreKind.of(backend);
        if (kind.isEmpty()) {
            log.info("Locks live in the backend '{}': the sample runs no server for it", backend);
        } else if (environment.containsProperty(kind.get().addressKey())) {
            // Does not log the address, which may contain a password.
            log.info(
                    "Locks live in {}, at the address of {}",
                    backend,
                    kind.get().addressKey());
        } else {
            Path directory = Path.of(environment.getRequiredProperty("sample.data-directory"));
            share(SharedStore.open(directory, kind.get()), context);
        }
    }

    private static void share(SharedStore store, ConfigurableApplicationContext context) {
        // The bean that is registered first is destroyed last.
        ((DefaultListableBeanFactory) context.getBeanFactory()).registerDisposableBean("sharedStore", store::close);
        RunningStore running = running(store);
        String address = running.kind().address(running.port());
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource(
                        "sharedStore",
                        Map.of(
                                "lock.backend",
                                running.kind().backend(),
                                running.kind().addressKey(),
                                address)));
        log.info(
                "Locks live in {} at 127.0.0.1:{}, started by {}",
                running.product(),
                running.port(),
                store.isStartedHere() ? "this instance" : "another instance");
    }

    private static RunningStore running(SharedStore store) {
        try {
            return store.running();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
