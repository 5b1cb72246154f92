package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.PgBouncer;
import io.distributedlock.testserver.PostgresServerExtension;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.jdbc.PgConnection;

/** The locks borrow a connection from a pool that resets nothing, and that the application uses too. */
class SharedPoolTests {

    private static DataSource poolOf(Connection session, Callable<?> onReturn) {
        Connection lent = Intercepted.of(Connection.class, session, method -> {
            if (method.equals("close")) {
                onReturn.call();
            }
            return !method.equals("close");
        });
        return (DataSource) Proxy.newProxyInstance(
                SharedPoolTests.class.getClassLoader(), new Class<?>[] {DataSource.class}, (_, _, _) -> lent);
    }

    private static List<Object> settings(Connection session, String query) throws SQLException {
        try (Statement statement = session.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return List.of(
                    row.getString(1),
                    session.getAutoCommit(),
                    session.getNetworkTimeout(),
                    session.getTransactionIsolation());
        }
    }

    private static void assertSessionIsReturnedUnchanged(TestDatabase database, String initSql, String query)
            throws Exception {
        database.execute("drop table if exists " + database.table());
        try (Connection session = database.getConnection();
                Statement init = session.createStatement()) {
            init.execute(initSql);
            session.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            session.setAutoCommit(false);
            List<Object> before = settings(session, query);
            List<List<Object>> returned = new CopyOnWriteArrayList<>();
            DataSource pool = poolOf(session, () -> returned.add(settings(session, query)));

            try (Client client = new Client(new JdbcLockBackend(pool, "test", database.table(), database.plain(), 1))) {
                assertThatThrownBy(() -> client.backend().inspect("order").join())
                        .hasMessageContaining("initialize-schema");

                database.createTable();
                assertThat(client.tryAcquire("order")).isPresent();
            }

            await("returns after the failure and at the end").until(() -> returned.size() >= 2);
            assertThat(returned).containsOnly(before);
        }
    }

    @Test
    void h2() throws Exception {
        assertSessionIsReturnedUnchanged(
                new TestDatabase("jdbc:h2:mem:shared-pool"), "set lock_timeout 7000", "select lock_timeout()");
    }

    @Nested
    @Tag("stores")
    class OnPostgres {
        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.own();

        @Test
        void bothDialects() throws Exception {
            for (TestDatabase database :
                    List.of(new TestDatabase(postgres.url()), TestDatabase.plainOnPostgres(postgres.url()))) {
                assertSessionIsReturnedUnchanged(
                        database,
                        "set lock_timeout = '7s'",
                        "select string_agg(name || '=' || setting, ' ' order by name) from pg_settings");
            }
        }

        @Test
        void forcedBinaryTransferBehindAPoolerIsRestored() throws Exception {
            TestDatabase database = new TestDatabase(postgres.url());
            database.createTable();
            try (PgBouncer pooler = PgBouncer.before(postgres.url());
                    Connection session = new TestDatabase(pooler.urlWithPreparedStatements() + "&prepareThreshold=-1")
                            .getConnection()) {
                PgConnection driver = session.unwrap(PgConnection.class);
                List<String> returned = new CopyOnWriteArrayList<>();
                DataSource pool = poolOf(
                        session, () -> returned.add(driver.getPrepareThreshold() + " " + driver.getForceBinary()));

                try (Client client = new Client(new JdbcLockBackend(pool, "binary", database.table(), null, 1))) {
                    assertThat(client.tryAcquire("order")).isPresent();
                }

                await().untilAsserted(() -> assertThat(returned).containsOnly("-1 true"));
            }
        }
    }

    @Nested
    @Tag("stores")
    class OnMariaDb {
        @RegisterExtension
        static final MariaDbServerExtension mariaDb = MariaDbServerExtension.own();

        @Test
        void lockIsCommittedAlthoughInitSqlHasTurnedAutoCommitOff() throws Exception {
            TestDatabase database = new TestDatabase(
                    mariaDb.url().replace("jdbc:mariadb:", "jdbc:mysql:") + "&useLocalSessionState=true");
            database.createTable();
            try (Connection session = database.getConnection();
                    Statement init = session.createStatement()) {
                init.execute("set autocommit = 0");

                try (Client client = new Client(
                        new JdbcLockBackend(poolOf(session, () -> true), "init", database.table(), null, 1))) {
                    client.acquire("order");

                    assertThat(database.count("distributed_lock where name = 'init:order'"))
                            .isOne();
                }
                await().untilAsserted(() -> assertThat(init.executeQuery("select 1 from dual where @@autocommit = 0")
                                .next())
                        .isTrue());
            }
        }

        @Test
        void bothDrivers() throws Exception {
            for (String url : List.of(mariaDb.url(), mariaDb.url().replace("jdbc:mariadb:", "jdbc:mysql:"))) {
                assertSessionIsReturnedUnchanged(
                        new TestDatabase(url),
                        "set sql_safe_updates = 1, sql_mode = '', autocommit = 0",
                        "select concat_ws(' ', @@autocommit, @@lock_wait_timeout, @@innodb_lock_wait_timeout,"
                                + " @@sql_safe_updates, @@sql_mode)");
            }
        }
    }
}
