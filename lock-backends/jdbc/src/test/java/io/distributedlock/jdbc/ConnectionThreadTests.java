package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

        CompletableFuture<Object> reply = thread.submit((table, _) -> {
            broken.set(table.connection());
            throw new OutOfMemoryError("in the driver");
        });

        assertThat(reply).failsWithin(TIMEOUT).withThrowableThat().withCauseInstanceOf(OutOfMemoryError.class);
        assertThat(thread.submit((table, _) -> table.connection()))
                .succeedsWithin(TIMEOUT)
                .isNotSameAs(broken.get());
    }

    /** Returns how many connections are used by ten statements that fail in this way. */
    private long connectionsFor(SQLException error) {
        List<Connection> used = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 10; i++) {
            assertThat(thread.submit((table, _) -> {
                        used.add(table.connection());
                        throw error;
                    }))
                    .failsWithin(TIMEOUT);
        }
        return used.stream().distinct().count();
    }

    @Test
    void rejectedValueCostsNoConnection() {
        assertThat(connectionsFor(new SQLException("value too long", "22001"))).isOne();
    }

    /** A missing table, a missing privilege, a full disk, and an error of a trigger. A stall may cost one more. */
    @ParameterizedTest
    @ValueSource(strings = {"42P01", "42501", "53100", "P0001"})
    void errorThatTheServerKeepsAnsweringReplacesTheConnectionOnlyOnce(String state) {
        assertThat(connectionsFor(new SQLException("answered", state))).isBetween(2L, 3L);
    }

    @Test
    void readOnlyConnectionIsReplacedEachTime() {
        assertThat(connectionsFor(new SQLException("read-only transaction", "25006")))
                .isEqualTo(10);
    }

    @Test
    void connectionThatTheDriverHasMovedIsReplacedEachTime() {
        assertThat(connectionsFor(new SQLTransientConnectionException("Driver has reconnected", "25S03")))
                .isEqualTo(10);
        assertThat(connectionsFor(new SQLTransientConnectionException("Signal of a trigger", "45000")))
                .as("MariaDB's driver uses the same class for states that it does not know")
                .isLessThanOrEqualTo(2);
    }
}
