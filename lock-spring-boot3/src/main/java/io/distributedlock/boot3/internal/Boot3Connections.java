package io.distributedlock.boot3.internal;

import io.distributedlock.internal.boot.BootConnections;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.jdbc.JdbcConnectionDetails;
import org.springframework.boot.autoconfigure.mongo.MongoConnectionDetails;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;

/** The connection details of Spring Boot 3.5. */
final class Boot3Connections implements BootConnections {

    @Override
    public @Nullable DataSource database(BeanFactory beans) {
        JdbcConnectionDetails details =
                beans.getBeanProvider(JdbcConnectionDetails.class).getIfUnique();
        return details == null
                ? null
                : DataSourceBuilder.create()
                        .type(SimpleDriverDataSource.class)
                        .url(details.getJdbcUrl())
                        .driverClassName(details.getDriverClassName())
                        .username(details.getUsername())
                        .password(details.getPassword())
                        .build();
    }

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
