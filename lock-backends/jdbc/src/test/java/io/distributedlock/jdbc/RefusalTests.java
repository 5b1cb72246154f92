package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.testserver.ContendedLock;
import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.MySqlServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A database that rejects the statements that locks need. */
@Tag("stores")
class RefusalTests {

    abstract static class Contract {

        private static final List<String> PRIVILEGES = List.of("select", "insert", "update", "delete");

        abstract TestDatabase database();

        /** Returns the database as a new user without table privileges. */
        abstract TestDatabase asUser(String user) throws SQLException;

        /** Makes the server read-only, and returns the database as this user. */
        abstract TestDatabase readOnly(String user) throws SQLException;

        private TestDatabase asUserWith(String user, List<String> privileges) throws SQLException {
            TestDatabase limited = asUser(user);
            database().execute("grant " + String.join(", ", privileges) + " on " + TestDatabase.TABLE + " to " + user);
            return limited;
        }

        @BeforeEach
        void createTable() {
            database().createTable();
        }

        @ParameterizedTest
        @ValueSource(strings = {"select", "insert", "update", "delete"})
        void checkNamesThePrivilegesIfOneIsMissing(String missing) throws Exception {
            List<String> others = new ArrayList<>(PRIVILEGES);
            others.remove(missing);

            try (Client client = Client.of(asUserWith("no_" + missing, others))) {
                assertThatThrownBy(client::check)
                        .cause()
                        .hasMessageContaining(TestDatabase.TABLE)
                        .hasMessageContaining("Grant it select, insert, update and delete");
            }
        }

        @Test
        void thesePrivilegesAreEnough() throws Exception {
            try (Client client = Client.of(asUserWith("has_all", PRIVILEGES))) {
                assertThat(client.check().findings()).isEmpty();
                assertThat(client.release(client.acquire("a"))).isTrue();
                client.backend().deleteUnused(Duration.ofSeconds(-1));
            }
        }

        @Test
        void missingTableIsNamedWithItsScript() {
            try (JdbcLockBackend misled = new JdbcLockBackend(database(), "test", "no_such_table")) {
                assertThatThrownBy(() -> new Client(misled).check())
                        .cause()
                        .hasMessageContaining("no table 'no_such_table'")
                        .hasMessageContaining("io/distributedlock/jdbc/schema-")
                        .hasMessageContaining("lock.jdbc.initialize-schema=always");
            }
        }

        @Test
        void readOnlyServerIsNamed() throws Exception {
            asUserWith("reader", PRIVILEGES);
            try (Client client = Client.of(readOnly("reader"))) {
                assertThatThrownBy(client::check)
                        .cause()
                        .hasMessageContaining("read-only")
                        .hasMessageContaining("Connect to the primary server");
            }
        }
    }

    @Nested
    class OnPostgres extends Contract {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.own();

        /** As after {@code pg_restore --clean}, which cannot add the key to a table with duplicate rows. */
        @Test
        void tableWithoutItsKeyRefusesNewNamesUntilTheAdvisedRepair() throws Exception {
            try (Client client = Client.of(database())) {
                client.release(client.acquire("old"));
                database().execute("alter table %1$s drop constraint %1$s_pkey".formatted(TestDatabase.TABLE));
                database().execute("insert into %1$s select * from %1$s".formatted(TestDatabase.TABLE));

                assertThatThrownBy(() -> client.tryAcquire("new")).hasMessageContaining("has no primary key");
                String message = assertThatThrownBy(client::check)
                        .hasMessageContaining("has no primary key")
                        .actual()
                        .getMessage();
                database().execute(message.split("\"", 3)[1]);

                assertThat(client.check().findings()).isEmpty();
                assertThat(client.tryAcquire("new")).isPresent();
                assertThat(client.tryAcquire("old")).isPresent();
                assertThat(client.tryAcquire("old")).isEmpty();
            }
        }

        @Override
        TestDatabase database() {
            return new TestDatabase(postgres.url());
        }

        @Override
        TestDatabase asUser(String user) throws SQLException {
            database().execute("create role " + user + " login");
            return as(user);
        }

        private static TestDatabase as(String user) {
            return new TestDatabase(postgres.url().replace("user=test", "user=" + user));
        }

        /** A replica returns the same error. */
        @Override
        TestDatabase readOnly(String user) throws SQLException {
            database().execute("alter role " + user + " set default_transaction_read_only = on");
            return as(user);
        }
    }

    @Nested
    class OnMariaDb extends Contract {

        @RegisterExtension
        static final MariaDbServerExtension mariaDb = MariaDbServerExtension.own();

        @AfterEach
        void allowWritesAgain() throws SQLException {
            database().execute("set global read_only = off");
        }

        @Test
        void contendedLockSurvivesAShortReadOnlyPhase() throws Exception {
            TestDatabase user = asUser("contender");
            database().createTable();
            database().execute("grant select, insert, update, delete on " + TestDatabase.TABLE + " to contender");
            try (ContendedLock lock = new ContendedLock(() -> new JdbcLockBackend(user, "test", TestDatabase.TABLE))) {
                lock.surviveReadOnlyPhase(() -> readOnly("contender"), this::allowWritesAgain);
            }
        }

        @Override
        TestDatabase database() {
            return as("root");
        }

        @Override
        TestDatabase asUser(String user) throws SQLException {
            database().execute("create user " + user);
            return as(user);
        }

        /** In the database "test" every user has all privileges. */
        private static TestDatabase as(String user) {
            return new TestDatabase(mariaDb.url().replace("/test?", "/mysql?").replace("user=root", "user=" + user));
        }

        @Override
        TestDatabase readOnly(String user) throws SQLException {
            database().execute("set global read_only = on");
            return as(user);
        }
    }

    @Nested
    class OnMySql extends Contract {

        @RegisterExtension
        static final MySqlServerExtension mySql = MySqlServerExtension.own();

        @AfterEach
        void allowWritesAgain() throws SQLException {
            database().execute("set global read_only = off");
            database().execute("set global binlog_format = 'ROW'");
        }

        @Test
        void withGtidsTheFixOfStatementBasedLoggingWorks() throws Exception {
            try (Connection connection = database().getConnection();
                    Statement statement = connection.createStatement();
                    ResultSet mode = statement.executeQuery("select @@gtid_mode")) {
                mode.next();
                if (mode.getString(1).equals("OFF")) { // the default before MySQL 9.5
                    database().execute("set global enforce_gtid_consistency = on");
                    for (String step : List.of("off_permissive", "on_permissive", "on")) {
                        database().execute("set global gtid_mode = " + step);
                    }
                }
            }
            assertStatementBasedLoggingIsNamed();

            database().execute("set global binlog_format = 'MIXED'");

            try (Client client = Client.of(database())) {
                assertThatCode(client::check).doesNotThrowAnyException();
            }
        }

        @Test
        void statementBasedLoggingIsNamed() throws Exception {
            assertStatementBasedLoggingIsNamed();
        }

        private void assertStatementBasedLoggingIsNamed() throws Exception {
            database().execute("set global binlog_format = 'STATEMENT'");
            try (Client client = Client.of(database())) {
                assertThatThrownBy(client::check)
                        .cause()
                        .hasMessageContaining("binlog_format=STATEMENT")
                        .hasMessageContaining("Set it to ROW or MIXED");
            }
        }

        @Override
        TestDatabase database() {
            return as("root");
        }

        @Override
        TestDatabase asUser(String user) throws SQLException {
            database().execute("create user " + user);
            return as(user);
        }

        /** In the database "test" every user has all privileges. */
        private static TestDatabase as(String user) {
            return new TestDatabase(mySql.url().replace("/test?", "/mysql?").replace("user=root", "user=" + user));
        }

        @Override
        TestDatabase readOnly(String user) throws SQLException {
            database().execute("set global read_only = on");
            return as(user);
        }
    }
}
