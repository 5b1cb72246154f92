package io.distributedlock.benchmarks.fenced;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.util.Locale;

/** The embedded databases of the fencing scenarios. */
public enum Database {

    /** In the memory of this JVM. */
    H2 {
        @Override
        Running start() {
            return new Running("jdbc:h2:mem:fenced;DB_CLOSE_DELAY=-1", () -> {});
        }
    },

    /** In a separate process, without fsync: disk writes would dominate and cost the same in all variants. */
    POSTGRESQL {
        @Override
        Running start() throws IOException {
            EmbeddedPostgres server = EmbeddedPostgres.builder()
                    .setServerConfig("listen_addresses", "127.0.0.1")
                    .setServerConfig("fsync", "off")
                    .start();
            return new Running(server.getJdbcUrl("postgres", "postgres"), server);
        }
    };

    /** A started database: its JDBC URL, and the server to close. */
    record Running(String url, AutoCloseable server) {}

    abstract Running start() throws IOException;

    /** The classpath location of the script that creates the fence table. */
    String schema() {
        return "io/distributedlock/fencing/jdbc/schema-%s.sql".formatted(name().toLowerCase(Locale.ROOT));
    }
}
