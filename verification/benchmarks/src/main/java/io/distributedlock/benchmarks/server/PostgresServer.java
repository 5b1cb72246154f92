package io.distributedlock.benchmarks.server;

import io.distributedlock.benchmarks.adapter.Postgres;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.Closeable;
import java.io.IOException;
import org.springframework.jdbc.core.JdbcTemplate;

/** A PostgreSQL server with synchronous commits, as in production, and with the tables of all adapters. */
final class PostgresServer implements Closeable {

    private final EmbeddedPostgres server;
    private final JdbcTemplate database;

    private PostgresServer(EmbeddedPostgres server) {
        this.server = server;
        this.database = new JdbcTemplate(Postgres.unpooled(address()));
    }

    static PostgresServer start() throws IOException {
        PostgresServer started = new PostgresServer(EmbeddedPostgres.builder()
                .setServerConfig("listen_addresses", "127.0.0.1")
                .setServerConfig("max_connections", "2000")
                .setServerConfig("synchronous_commit", "on")
                .setServerConfig("shared_preload_libraries", "pg_stat_statements")
                .start());
        Postgres.createTables(started.address());
        return started;
    }

    String address() {
        return "127.0.0.1:" + server.getPort();
    }

    String version() {
        return String.valueOf(database.queryForObject("show server_version", String.class));
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
