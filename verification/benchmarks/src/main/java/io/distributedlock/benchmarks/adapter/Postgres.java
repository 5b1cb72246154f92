package io.distributedlock.benchmarks.adapter;

import com.zaxxer.hikari.HikariDataSource;
import javax.sql.DataSource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/** Connections to the database of the benchmarks. */
public final class Postgres {

    private Postgres() {}

    /** Returns a data source that opens a new connection to {@code host:port} for each request. */
    public static DataSource unpooled(String address) {
        return new DriverManagerDataSource(url(address));
    }

    /** Creates the tables of all adapters in the database at {@code host:port}. */
    public static void createTables(String address) {
        new ResourceDatabasePopulator(
                        new ClassPathResource("io/distributedlock/jdbc/schema-postgresql.sql"),
                        new ClassPathResource("org/springframework/integration/jdbc/schema-postgresql.sql"),
                        new ClassPathResource("io/distributedlock/benchmarks/postgresql.sql"))
                .execute(unpooled(address));
    }

    /** Returns a pool with default settings, as in a typical application. */
    static HikariDataSource pool(String address) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url(address));
        return pool;
    }

    private static String url(String address) {
        return "jdbc:postgresql://" + address + "/postgres?user=postgres";
    }
}
