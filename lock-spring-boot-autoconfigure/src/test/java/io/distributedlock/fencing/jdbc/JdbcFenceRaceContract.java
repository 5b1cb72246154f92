package io.distributedlock.fencing.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distributedlock.fencing.StaleTokenException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Another instance acts between two statements of the fence or its cleaner, or while a statement waits for a row. */
abstract class JdbcFenceRaceContract extends JdbcFenceContract {

    private static final Duration RETENTION = Duration.ofDays(30);

    @Test
    void holderRaisesASmallerMarkThatIsCreatedBeforeItsInsert() {
        JdbcFence slow = fenceThatRunsBefore("insert", () -> fence.enter("order", token(5, "a")));

        slow.enter("order", token(6, "b"));

        assertThat(database.marks()).containsExactly(6L);
    }

    @Test
    void holderIsStaleIfAGreaterMarkIsCreatedBeforeItsInsert() {
        JdbcFence slow = fenceThatRunsBefore("insert", () -> fence.enter("order", token(7, "a")));

        assertThatThrownBy(() -> slow.enter("order", token(6, "b"))).isInstanceOf(StaleTokenException.class);

        assertThat(database.marks()).containsExactly(7L);
    }

    @Test
    void holderCreatesAnOldMarkAgainThatTheCleanerDeletes() {
        createOldMarks(fence);
        boolean insertsFirst = database.dialect.isInnoDb() || database.dialect == FenceDialect.POSTGRESQL;
        JdbcFence slow = fenceThatRunsBefore(insertsFirst ? "insert" : "update", () -> clean(fence));

        slow.enter("order", token(6, "b"));

        assertThat(database.marks()).containsExactly(6L);
    }

    @ParameterizedTest(name = "after another cleaner has deleted it: {0}")
    @ValueSource(booleans = {false, true})
    void cleanerKeepsAMarkThatIsEnteredBeforeItsDelete(boolean deleted) {
        JdbcFence slow = fenceThatRunsBefore("delete", () -> {
            if (deleted) {
                database.jdbc.update("delete from %s where %s".formatted(database.table, database.markOf("order")));
            }
            fence.enter("order", token(5, "a"));
        });
        createOldMarks(slow);

        clean(slow);

        assertThat(database.marks()).containsExactly(5L);
    }

    @Test
    void cleanerKeepsAMarkThatAnOpenTransactionHasEntered() throws Exception {
        assumeTrue(database.dialect != FenceDialect.PLAIN, "no portable query shows that the cleaner waits");
        JdbcFence patient = database.fence().lockWait(Duration.ofMinutes(1)).build();
        createOldMarks(patient);

        CompletableFuture<Void> cleaned = database.inTransaction(() -> {
            patient.enter("order", token(6, "b"));
            CompletableFuture<Void> cleaning = inNewThread(() -> clean(patient));
            await().atMost(Duration.ofSeconds(30))
                    .pollInterval(Duration.ofMillis(10))
                    .pollInSameThread()
                    .until(() -> cleaning.isDone() || isDeleteWaiting());
            return cleaning;
        });

        cleaned.get(1, TimeUnit.MINUTES);
        assertThat(database.marks()).containsExactly(6L);
    }

    /** Must run in the transaction that the delete waits for. */
    private boolean isDeleteWaiting() {
        String waiting = switch (database.dialect) {
            case H2, PLAIN -> "information_schema.sessions where blocker_id = session_id()";
            case POSTGRESQL -> "pg_locks where not granted and pg_backend_pid() = any(pg_blocking_pids(pid))";
            case MYSQL, MARIADB ->
                "information_schema.processlist where db = database() and id <> connection_id() and info like '%delete%'";
        };
        return database.jdbc.queryForObject("select count(*) from " + waiting, Integer.class) > 0;
    }

    private void createOldMarks(JdbcFence through) {
        through.enter("order", token(5, "a"));
        through.enter("unused", token(1, "a"));
        database.jdbc.update(
                "update %s set touched = ?".formatted(database.table),
                database.time(Instant.now().minus(RETENTION.multipliedBy(2))));
    }

    private static void clean(JdbcFence fence) {
        try (MarkCleaner cleaner = new MarkCleaner(fence, RETENTION)) {
            cleaner.clean();
        }
    }

    /** Returns a fence that lets another thread act before its first statement of this kind. */
    private JdbcFence fenceThatRunsBefore(String statement, Runnable action) {
        AtomicBoolean pending = new AtomicBoolean(true);
        DataSource intercepted = new DelegatingDataSource(database.dataSource) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection target = super.getConnection();
                return (Connection) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Connection.class}, (_, method, arguments) -> {
                            if (method.getName().equals("prepareStatement")
                                    && arguments[0].toString().startsWith(statement)
                                    && pending.getAndSet(false)) {
                                inNewThread(action).join();
                            }
                            try {
                                return method.invoke(target, arguments);
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        });
            }
        };
        return database.fence(intercepted).lockWait(Duration.ofMinutes(1)).build();
    }

    private static CompletableFuture<Void> inNewThread(Runnable task) {
        return CompletableFuture.runAsync(task, work -> new Thread(work).start());
    }
}
