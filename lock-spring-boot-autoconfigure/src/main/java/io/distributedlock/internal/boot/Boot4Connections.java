package io.distributedlock.internal.boot;

import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.boot.mongodb.autoconfigure.MongoConnectionDetails;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;

/** The connection details of Spring Boot 4. */
final class Boot4Connections implements BootConnections {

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
        return "spring.mongodb";
    }
}
