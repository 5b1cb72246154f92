package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.MySqlServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls without a wait time succeed when the database is up but the backend's connections are dead. */
@Tag("faults")
@Tag("stores")
@DisplayName("After a restart of the database")
class RestartTests {

    abstract static class Contract {

        /** Enough names to use every thread of the backend. */
        private static final List<String> JOBS = List.of("a", "b", "c", "d");

        private JdbcLockBackend backend;
        private LockEngine locks;

        abstract TestDatabase database();

        abstract void restart() throws IOException;

        /** Terminates all other connections. */
        abstract void endConnections() throws SQLException;

        @BeforeEach
        void connect() {
            database().createTable();
            backend = database().backend(database(), "restart");
            locks = LockEngine.builder(backend)
                    .leaseTime(Duration.ofSeconds(15))
                    .build();
            runJobs();
        }

        @AfterEach
        void disconnect() {
            locks.close();
            backend.close();
        }

        @ParameterizedTest(name = "{0} s later")
        @ValueSource(ints = {0, 3})
        void noJobFails(int seconds) throws Exception {
            AtomicBoolean done = new AtomicBoolean();
            CompletableFuture<Void> others =
                    CompletableFuture.runAsync(() -> useAnotherLockUntil(done), task -> new Thread(task).start());
            Lease held = locks.acquire(LockRequest.of("held"));

            restart();
            await().pollDelay(Duration.ofSeconds(seconds)).until(() -> true);

            runJobs();
            assertThat(held.isHeld()).isTrue();
            held.close();
            done.set(true);
            others.join();
        }

        @Test
        void noJobFailsWhenTheServerHasEndedTheConnections() throws Exception {
            for (int i = 0; i < 3; i++) {
                endConnections();
                runJobs();
                endConnections();
                assertThat(locks.inspect("a").holders()).isEmpty();
            }
        }

        private void runJobs() {
            for (String job : JOBS) {
                try (Lease lease = locks.acquire(LockRequest.of(job).waitTime(Duration.ZERO))) {
                    assertThat(lease.isHeld()).isTrue();
                }
            }
        }

        private void useAnotherLockUntil(AtomicBoolean done) {
            while (!done.get()) {
                try (Lease _ = locks.acquire(LockRequest.of("light load"))) {
                    LockSupport.parkNanos(50_000_000);
                } catch (LockException _) {
                    LockSupport.parkNanos(50_000_000);
                }
            }
        }
    }

    @Nested
    class OnPostgres extends Contract {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.own();

        @Override
        TestDatabase database() {
            return new TestDatabase(postgres.url());
        }

        @Override
        void restart() throws IOException {
            postgres.kill();
            postgres.start();
        }

        @Override
        void endConnections() throws SQLException {
            database()
                    .execute("select pg_terminate_backend(pid) from pg_stat_activity"
                            + " where pid <> pg_backend_pid() and backend_type = 'client backend'");
        }
    }

    @Nested
    class OnMariaDb extends Contract {

        @RegisterExtension
        static final MariaDbServerExtension mariaDb = MariaDbServerExtension.own();

        @Override
        TestDatabase database() {
            return new TestDatabase(mariaDb.url());
        }

        @Override
        void restart() throws IOException {
            mariaDb.kill();
            mariaDb.start();
        }

        @Override
        void endConnections() throws SQLException {
            database().endMySqlConnections();
        }
    }

    @Nested
    class OnMySql extends Contract {

        @RegisterExtension
        static final MySqlServerExtension mySql = MySqlServerExtension.own();

        @Override
        TestDatabase database() {
            return new TestDatabase(mySql.url());
        }

        @Override
        void restart() throws IOException {
            mySql.kill();
            mySql.start();
        }

        @Override
        void endConnections() throws SQLException {
            database().endMySqlConnections();
        }
    }

    @Nested
    class WithThePlainDialect extends OnPostgres {

        @Override
        TestDatabase database() {
            return TestDatabase.plainOnPostgres(postgres.url());
        }
    }
}
