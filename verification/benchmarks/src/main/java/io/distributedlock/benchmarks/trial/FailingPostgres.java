package io.distributedlock.benchmarks.trial;

import io.distributedlock.benchmarks.adapter.Postgres;
import io.distributedlock.testserver.PostgresServerExtension;
import java.net.URI;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A single PostgreSQL server. */
final class FailingPostgres implements FailingStore {

    private final PostgresServerExtension server = PostgresServerExtension.own();

    FailingPostgres() throws Exception {
        server.open();
        new JdbcTemplate(new DriverManagerDataSource(server.url())).execute("create role postgres superuser login");
        Postgres.createTables("127.0.0.1:" + port());
    }

    @Override
    public int port() {
        return URI.create(server.url().substring("jdbc:".length())).getPort();
    }

    @Override
    public void kill() {
        server.kill();
    }

    @Override
    public void start() throws Exception {
        server.start();
    }

    @Override
    public void close() throws Exception {
        server.close();
    }
}
