package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.MySqlServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
@DisplayName("Renewing, cleaning and checking")
class UpkeepTests {

    abstract static class Contract extends LockTableContract {

        /** Returns a statement that turns asynchronous commits on or off. */
        abstract String asynchronousCommits(boolean enabled);

        /** These names share one connection, so one statement renews them. */
        @Test
        void renewalTellsWhichOfItsRowsItDidNotChange() throws Exception {
            try (Client client = Client.of(database());
                    Client other = Client.of(database())) {
                List<LockGrant> held = List.of(client.acquire("a"), client.acquire("c"), client.acquire("e"));
                other.backend().forceRelease("c").get(10, TimeUnit.SECONDS);
                LockGrant next = other.acquire("c");

                List<Renewal> renewals = client.backend().renew(held).get(10, TimeUnit.SECONDS);

                assertThat(renewals)
                        .hasExactlyElementsOfTypes(Renewal.Renewed.class, Renewal.NotHeld.class, Renewal.Renewed.class);
                assertThat(other.release(next)).isTrue();
            }
        }

        @Test
        void serverThatMayLoseCommitsIsReported() throws Exception {
            database().execute(asynchronousCommits(true));
            try (Client client = Client.of(database())) {
                assertThat(client.check().findings())
                        .singleElement()
                        .asString()
                        .contains("after a crash", "_commit to");
            } finally {
                database().execute(asynchronousCommits(false));
            }
            try (Client client = Client.of(database())) {
                assertThat(client.check().findings()).isEmpty();
            }
        }
    }

    abstract static class InnoDbContract extends Contract {

        @Override
        String asynchronousCommits(boolean enabled) {
            return "set global innodb_flush_log_at_trx_commit = " + (enabled ? 0 : 2);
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
        String asynchronousCommits(boolean enabled) {
            return "alter role current_user set synchronous_commit = " + (enabled ? "off" : "on");
        }

        /** Until then, waiting claims must poll often: a notification that precedes LISTEN is lost. */
        @Test
        void listenerIsReportedOnlyOnceItListens() throws Exception {
            CompletableFuture<Void> connected = new CompletableFuture<>();
            CompletableFuture<Boolean> mayListen = new CompletableFuture<>();
            DataSource slow = Intercepted.of(DataSource.class, database(), method -> {
                if (!method.equals("createStatement")) {
                    return true;
                }
                connected.complete(null);
                return mayListen.get(1, TimeUnit.MINUTES);
            });
            try (PostgresNotifications notifications =
                    new PostgresNotifications(new ConnectionSource(slow), "channel", _ -> {})) {
                connected.get(1, TimeUnit.MINUTES);
                boolean tooEarly = notifications.isListening();
                mayListen.complete(true);

                assertThat(tooEarly).isFalse();
                await().atMost(Duration.ofMinutes(1)).until(notifications::isListening);
            }
        }

        @Test
        void notificationsArriveIfTheDataSourceDisablesAutoCommit() throws Exception {
            Connection manual = database().getConnection();
            manual.setAutoCommit(false);
            DataSource source = (DataSource) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {DataSource.class}, (_, _, _) -> manual);
            CompletableFuture<String> received = new CompletableFuture<>();
            try (PostgresNotifications notifications =
                    new PostgresNotifications(new ConnectionSource(source), "channel", received::complete)) {
                await().atMost(Duration.ofMinutes(1)).until(notifications::isListening);

                database().execute("notify channel, 'holder'");

                assertThat(received.get(30, TimeUnit.SECONDS)).isEqualTo("holder");
            }
        }
    }

    @Nested
    class OnMariaDb extends InnoDbContract {

        @RegisterExtension
        static final MariaDbServerExtension mariaDb = MariaDbServerExtension.own();

        @Override
        TestDatabase database() {
            return new TestDatabase(mariaDb.url());
        }
    }

    @Nested
    class OnMySql extends InnoDbContract {

        @RegisterExtension
        static final MySqlServerExtension mySql = MySqlServerExtension.own();

        /**
         * With this option, some driver versions return a key for each statement of a batch, even if it changed no row.
         */
        @Override
        TestDatabase database() {
            return new TestDatabase(mySql.url() + "&rewriteBatchedStatements=true");
        }

        /** These names share one connection. */
        @Test
        void commitsThatWaitForAReplicaGrantNothingAndDoNotPileUp() throws Exception {
            database().execute("install plugin rpl_semi_sync_source soname 'semisync_source.so'");
            database().execute("set global rpl_semi_sync_source_timeout = 600000");
            try (Client client = Client.of(database())) {
                client.check();
                database().execute("set global rpl_semi_sync_source_enabled = 1");
                try {
                    // Only the next connection shows that the session still waits, and was not cut off.
                    assertThatThrownBy(() -> client.tryAcquire("a")).hasMessageContaining("did not reply to a write");
                    for (String name : List.of("c", "e")) {
                        assertThatThrownBy(() -> client.tryAcquire(name))
                                .hasMessageContaining("synchronous replication");
                    }
                    assertThat(database().count("information_schema.processlist where info like 'insert%'"))
                            .isEqualTo(1);
                } finally {
                    database().execute("set global rpl_semi_sync_source_enabled = 0");
                }

                client.acquireWithRetries("g");
            }
        }
    }
}
