package io.distributedlock.benchmarks.adapter;

import com.zaxxer.hikari.HikariDataSource;
import javax.sql.DataSource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/** Connections to a MariaDB or MySQL database of the benchmarks, each with its own driver. */
public enum MySql {
    MARIADB("mariadb"),
    MYSQL("mysql");

    private final String platform;

    MySql(String platform) {
        this.platform = platform;
    }

    /** Creates the tables of all adapters in the database at {@code host:port}. */
    public void createTables(String address) {
        new ResourceDatabasePopulator(
                        new ClassPathResource("io/distributedlock/jdbc/schema-" + platform + ".sql"),
                        new ClassPathResource("io/distributedlock/benchmarks/mysql.sql"))
                .execute(unpooled(address));
    }

    DataSource unpooled(String address) {
        return new DriverManagerDataSource(url(address));
    }

    /** Returns a pool with default settings, as in a typical application. */
    HikariDataSource pool(String address) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url(address));
        return pool;
    }

    private String url(String address) {
        return "jdbc:%s://%s/test?user=root".formatted(platform, address);
    }
}
