package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.testserver.ContendedLock;
import io.distributedlock.testserver.PgBouncer;
import io.distributedlock.testserver.PostgresServerExtension;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What {@code onOutage} sees on a real PostgreSQL. */
@Tag("stores")
class DatabaseOutageTests {

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.own();

    private static final LockRequest ORDER = LockRequest.of("order").waitTime(Duration.ZERO);

    private final TestDatabase database = new TestDatabase(postgres.url());

    @BeforeEach
    void createTable() {
        database.createTable();
    }

    private static JdbcLockBackend backend(String url) {
        return new JdbcLockBackend(new TestDatabase(url), "test", TestDatabase.TABLE);
    }

    private static LockBackendException failureOf(LockEngine locks) {
        return catchThrowableOfType(
                LockBackendException.class, () -> locks.acquire(ORDER).close());
    }

    @Test
    void wrongPasswordBehindPgBouncerIsNoOutage() throws Exception {
        try (PgBouncer pooler = PgBouncer.withPasswordBefore(postgres.url());
                JdbcLockBackend backend = backend(pooler.url() + "&password=wrong");
                LockEngine locks = LockEngine.builder(backend).build()) {
            assertThat(failureOf(locks))
                    .hasMessageContaining("authentication failed")
                    .matches(failure -> !failure.isOutage());
        }
    }

    @Test
    void deadServerBehindPgBouncerIsAnOutage() throws Exception {
        try (PgBouncer pooler = PgBouncer.withPasswordBefore(postgres.url());
                JdbcLockBackend backend = backend(pooler.url() + "&password=secret");
                LockEngine locks = LockEngine.builder(backend).build()) {
            locks.acquire(ORDER).close();
            postgres.kill();
            try {
                assertThat(failureOf(locks)).matches(LockBackendException::isOutage);
            } finally {
                postgres.start();
            }
        }
    }

    @Test
    void lockedRowIsNoOutage() throws Exception {
        try (JdbcLockBackend backend = backend(postgres.url());
                LockEngine locks = LockEngine.builder(backend).build();
                Connection other = database.getConnection();
                Statement statement = other.createStatement()) {
            locks.acquire(ORDER).close();
            other.setAutoCommit(false);
            statement.execute("delete from " + TestDatabase.TABLE + " where name = 'test:order'");

            assertThat(failureOf(locks)).matches(failure -> !failure.isOutage());
            locks.acquire(LockRequest.of("free")).close();
            other.rollback();
        }
    }

    @Test
    void readOnlyDatabaseIsAnOutageOnlyAfterAGrant() throws Exception {
        try (JdbcLockBackend backend = backend(postgres.url());
                LockEngine locks = LockEngine.builder(backend).build()) {
            locks.acquire(ORDER).close();
            setReadOnly("on");
            try (JdbcLockBackend misled = backend(postgres.url());
                    LockEngine late = LockEngine.builder(misled).build()) {
                assertThat(failureOf(locks)).hasMessageContaining("read-only").matches(LockBackendException::isOutage);
                assertThat(failureOf(late)).hasMessageContaining("read-only").matches(failure -> !failure.isOutage());
            } finally {
                setReadOnly("off");
            }
        }
    }

    @Test
    void contendedLockSurvivesAShortReadOnlyPhase() throws Exception {
        try (ContendedLock lock = new ContendedLock(() -> backend(postgres.url()))) {
            lock.surviveReadOnlyPhase(() -> setReadOnly("on"), () -> setReadOnly("off"));
        }
    }

    private void setReadOnly(String value) throws Exception {
        database.execute("alter system set default_transaction_read_only = " + value);
        database.execute("select pg_reload_conf()");
        await().until(() -> {
            try (Connection connection = database.getConnection();
                    Statement statement = connection.createStatement();
                    var setting = statement.executeQuery("show default_transaction_read_only")) {
                return setting.next() && setting.getString(1).equals(value);
            }
        });
    }
}
