package io.distributedlock.boot3.internal;

import io.distributedlock.internal.boot.BootConnections;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.mongo.MongoConnectionDetails;

/** The connection details of Spring Boot 3.5. */
final class Boot3Connections implements BootConnections {

    @Override
    public @Nullable String mongoDatabase(BeanFactory beans) {
        MongoConnectionDetails details =
                beans.getBeanProvider(MongoConnectionDetails.class).getIfUnique();
        return details == null ? null : details.getConnectionString().getDatabase();
    }

    @Override
    public String mongoPrefix() {
        return "spring.data.mongodb";
    }
}
