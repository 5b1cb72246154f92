package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.MySqlServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Held locks survive the replacement of a connection, by us or by the driver. */
@Tag("faults")
class ReplacedConnectionTests {

    @Nested
    @Execution(ExecutionMode.CONCURRENT)
    class WithLeasesOfFifteenSeconds {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.own();

        private final TestDatabase admin = new TestDatabase(postgres.url());
        private final AtomicReference<String> user = new AtomicReference<>("test");
        private final AtomicBoolean nextLoginHangs = new AtomicBoolean();
        private final AtomicLong refusesUntil = new AtomicLong(System.nanoTime());
        private final CountDownLatch testEnded = new CountDownLatch(1);

        private final DataSource database = (DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DataSource.class}, (_, method, arguments) -> {
                    if (method.getName().equals("getConnection") && nextLoginHangs.getAndSet(false)) {
                        refusesUntil.set(System.nanoTime() + TimeUnit.SECONDS.toNanos(4));
                        testEnded.await();
                    } else if (method.getName().equals("getConnection") && refusesUntil.get() - System.nanoTime() > 0) {
                        throw new SQLException("Connection refused", "08001");
                    }
                    String url = postgres.url().replace("user=test", "user=" + user.get());
                    return method.invoke(new TestDatabase(url), arguments);
                });

        private interface Fault {
            void happen(Lease held) throws Exception;
        }

        private void assertLeaseIsRenewedAfter(Fault fault) throws Exception {
            try (JdbcLockBackend backend = new JdbcLockBackend(database, "test", TestDatabase.TABLE);
                    LockEngine locks = LockEngine.builder(backend)
                            .leaseTime(Duration.ofSeconds(15))
                            .build();
                    Lease held = locks.acquire(LockRequest.of("order").waitTime(Duration.ofSeconds(30)))) {
                long end = System.nanoTime() + held.remaining().plusSeconds(1).toNanos();
                fault.happen(held);

                await().atMost(Duration.ofMinutes(1))
                        .until(() -> !held.isHeld()
                                || System.nanoTime() + held.remaining().toNanos() - end > 0);
                held.ensureHeld();
            } finally {
                testEnded.countDown();
            }
        }

        /** The first renewal fails and replaces the connection, while the application still has the former user. */
        @Test
        @Execution(ExecutionMode.SAME_THREAD)
        void privilegesAreRevokedBeforeTheNewUserIsKnown() throws Exception {
            admin.createTable();
            admin.execute(
                    "create role former login; create role next login; grant all on distributed_lock to former, next");
            user.set("former");

            assertLeaseIsRenewedAfter(held -> {
                // After the engine's check at startup, whose failure would use up the replacement too early.
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> held.remaining().toSeconds() < 12);
                admin.execute("revoke all on distributed_lock from former");
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> held.remaining().toSeconds() < 8);
                user.set("next");
            });
        }

        @Test
        @Execution(ExecutionMode.SAME_THREAD)
        void firstLoginAfterABrokenConnectionHangsAndTheNextAreRefused() throws Exception {
            admin.createTable();

            assertLeaseIsRenewedAfter(_ -> {
                nextLoginHangs.set(true);
                admin.execute(
                        "select pg_terminate_backend(pid) from pg_stat_activity"
                                + " where backend_type = 'client backend' and pid <> pg_backend_pid() and query not ilike 'listen%'");
            });
        }
    }

    abstract static class ReopenedSession {

        /** The URL with which the driver reconnects by itself. */
        abstract String failoverUrl();

        @Test
        void lockedRowEndsOnlyItsOwnLease() throws Exception {
            TestDatabase database = new TestDatabase(failoverUrl());
            database.createTable();
            try (Client client = Client.of(database);
                    Connection other = database.getConnection()) {
                acquire(client, "before:");
                endAllSessionsBut(other);
                // Only a connection that has been idle for 30 s is validated.
                await().pollDelay(Duration.ofSeconds(31))
                        .atMost(Duration.ofMinutes(1))
                        .until(() -> true);
                List<LockGrant> held = acquire(client, "");

                StuckRowTests.Contract.begin(other, "delete from distributed_lock where name = 'test:0'");

                assertThat(client.backend()
                                .renew(held)
                                .get(10, TimeUnit.SECONDS)
                                .subList(1, held.size()))
                        .hasOnlyElementsOfType(Renewal.Renewed.class);
            }
        }

        private static List<LockGrant> acquire(Client client, String prefix) throws Exception {
            List<LockGrant> held = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                held.add(client.acquire(prefix + i));
            }
            return held;
        }

        private static void endAllSessionsBut(Connection own) throws Exception {
            try (Statement find = own.createStatement();
                    Statement kill = own.createStatement();
                    ResultSet sessions = find.executeQuery("select id from information_schema.processlist"
                            + " where db = database() and id <> connection_id()")) {
                while (sessions.next()) {
                    kill.execute("kill " + sessions.getLong(1));
                }
            }
        }
    }

    @Nested
    @Execution(ExecutionMode.CONCURRENT)
    class OnMariaDb extends ReopenedSession {

        @RegisterExtension
        static final MariaDbServerExtension mariaDb = MariaDbServerExtension.own();

        @Override
        String failoverUrl() {
            return mariaDb.url().replace("mariadb:", "mariadb:sequential:");
        }
    }

    @Nested
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("nightly")
    class OnMySql extends ReopenedSession {

        @RegisterExtension
        static final MySqlServerExtension mySql = MySqlServerExtension.own();

        @Override
        String failoverUrl() {
            return mySql.url().replace("mysql:", "mysql:loadbalance:") + "&autoReconnect=true";
        }
    }
}
