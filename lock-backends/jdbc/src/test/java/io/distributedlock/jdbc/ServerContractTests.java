package io.distributedlock.jdbc;

import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testkit.contract.LockBackendContract;
import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.MySqlServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("stores")
@DisplayName("The JDBC backend on a server")
class ServerContractTests {

    @Nested
    @Execution(ExecutionMode.CONCURRENT)
    class OnPostgres extends LockBackendContract {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.any();

        @BeforeAll
        static void createTable() {
            new TestDatabase(postgres.url()).createTable();
        }

        @Override
        protected BackendFixture newFixture() {
            return new JdbcFixture(new TestDatabase(postgres.url()));
        }
    }

    @Nested
    @Execution(ExecutionMode.CONCURRENT)
    class OnMariaDb extends LockBackendContract {

        @RegisterExtension
        static final MariaDbServerExtension mariaDb = MariaDbServerExtension.any();

        @BeforeAll
        static void createTable() {
            new TestDatabase(mariaDb.url()).createTable();
        }

        @Override
        protected BackendFixture newFixture() {
            return new JdbcFixture(new TestDatabase(mariaDb.url()));
        }
    }

    @Nested
    @Execution(ExecutionMode.CONCURRENT)
    class OnMySql extends LockBackendContract {

        @RegisterExtension
        static final MySqlServerExtension mySql = MySqlServerExtension.any();

        @BeforeAll
        static void createTable() {
            new TestDatabase(mySql.url()).createTable();
        }

        @Override
        protected BackendFixture newFixture() {
            return new JdbcFixture(new TestDatabase(mySql.url()));
        }
    }

    /** Uses non-default settings that an administrator or a client may choose. */
    @Nested
    @Execution(ExecutionMode.CONCURRENT)
    class OnMySqlWithOtherSettings extends LockBackendContract {

        private static final String SETTINGS = "&sessionVariables=time_zone='-11:00',"
                + "sql_mode='ANSI,NO_BACKSLASH_ESCAPES,PAD_CHAR_TO_FULL_LENGTH,TRADITIONAL'";

        @RegisterExtension
        static final MySqlServerExtension mySql = MySqlServerExtension.any();

        @BeforeAll
        static void createTable() {
            new TestDatabase(mySql.url() + SETTINGS).createTable();
        }

        @Override
        protected BackendFixture newFixture() {
            return new JdbcFixture(new TestDatabase(mySql.url() + SETTINGS));
        }
    }
}
