package io.distributedlock.internal.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.mongodb.autoconfigure.MongoConnectionDetails;

/** The connection details of Spring Boot 4. */
final class Boot4Connections implements BootConnections {

    @Override
    public @Nullable String mongoDatabase(BeanFactory beans) {
        MongoConnectionDetails details =
                beans.getBeanProvider(MongoConnectionDetails.class).getIfUnique();
        return details == null ? null : details.getConnectionString().getDatabase();
    }

    @Override
    public String mongoPrefix() {
        return "spring.mongodb";
    }
}
