package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.spi.LockGrant;
import io.distributedlock.testserver.PgBouncer;
import io.distributedlock.testserver.PostgresServerExtension;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
@DisplayName("Behind a pooler in transaction mode")
class PoolerTests {

    private static final String SETTINGS = """
        select current_setting('default_transaction_isolation') || ' ' || current_setting('lock_timeout')
            || ' ' || current_setting('enable_seqscan') || ' ' || (select count(*) from pg_listening_channels())\
        """;

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.own();

    @Test
    void locksWorkAndLeaveNothingOnTheConnectionsOfOthers() throws Exception {
        TestDatabase direct = new TestDatabase(postgres.url());
        direct.createTable();
        direct.execute("alter database postgres set default_transaction_isolation = 'serializable'");
        try (PgBouncer pooler = PgBouncer.before(postgres.url())) {
            TestDatabase pooled = new TestDatabase(pooler.url());
            try (Client one = Client.of(pooled);
                    Client two = Client.of(pooled);
                    Client plain = Client.of(TestDatabase.plainOnPostgres(pooler.url()))) {
                TestDatabase.plainOnPostgres(postgres.url()).createTable();
                plain.release(plain.acquire("a"));
                one.backend().deleteUnused();
                LockGrant held = one.acquire("a");
                CompletableFuture<Optional<LockGrant>> waiting = two.backend().acquire(Client.claim("a"));
                await().until(() -> one.backend().inspect("a").get().waiters().size() == 1);
                assertThat(one.release(held)).isTrue();
                assertThat(waiting.get(10, TimeUnit.SECONDS)).isPresent();

                assertThat(two.check().findings()).singleElement().asString().contains("a pooler in transaction mode");
                assertThat(settingsOfTransactionsAtTheSameTime(pooled, 6)).containsOnly("serializable 0 on 0");
            }
        }
    }

    @Test
    void waitingForATableEndsInTheServer() throws Exception {
        TestDatabase direct = new TestDatabase(postgres.url());
        direct.createTable();
        try (PgBouncer pooler = PgBouncer.before(postgres.url());
                Client client = Client.of(new TestDatabase(pooler.url()));
                Connection open = direct.getConnection();
                Statement statement = open.createStatement()) {
            client.release(client.acquire("b"));
            open.setAutoCommit(false);
            statement.execute("lock table distributed_lock");

            assertThat(client.backend().acquire(Client.claim("b"))).failsWithin(10, TimeUnit.SECONDS);

            try (ResultSet waiting = statement.executeQuery("select count(*) from pg_locks where not granted")) {
                waiting.next();
                assertThat(waiting.getInt(1)).isZero();
            }
        }
    }

    /** Reads the settings in {@code count} concurrent transactions, each of which occupies a server connection. */
    private static List<String> settingsOfTransactionsAtTheSameTime(TestDatabase database, int count)
            throws SQLException {
        List<Connection> open = new ArrayList<>();
        List<String> settings = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                Connection connection = database.getConnection();
                open.add(connection);
                connection.setAutoCommit(false);
                try (Statement statement = connection.createStatement();
                        ResultSet found = statement.executeQuery(SETTINGS)) {
                    found.next();
                    settings.add(found.getString(1));
                }
            }
        } finally {
            for (Connection connection : open) {
                connection.close();
            }
        }
        return settings;
    }
}
