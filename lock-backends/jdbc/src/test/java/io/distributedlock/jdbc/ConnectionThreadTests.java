package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConnectionThreadTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ConnectionThread thread =
            new ConnectionThread(new ConnectionSource(database()), "distributed_lock", new PlainTables(null));

    private static JdbcDataSource database() {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:");
        return database;
    }

    @AfterEach
    void close() {
        thread.close();
    }

    /** The driver may have stopped in the middle of a reply, or of a transaction. */
    @Test
    void errorReachesTheCallerAndTheConnectionIsReplaced() {
        AtomicReference<Connection> broken = new AtomicReference<>();

        CompletableFuture<Object> reply = thread.submit((table, lost) -> {
            broken.set(table.connection());
            throw new OutOfMemoryError("in the driver");
        });

        assertThat(reply).failsWithin(TIMEOUT).withThrowableThat().withCauseInstanceOf(OutOfMemoryError.class);
        assertThat(thread.submit((table, lost) -> table.connection()))
                .succeedsWithin(TIMEOUT)
                .isNotSameAs(broken.get());
    }
}
