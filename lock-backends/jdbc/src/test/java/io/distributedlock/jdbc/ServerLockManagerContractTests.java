package io.distributedlock.jdbc;

import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testkit.contract.LockManagerContract;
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
@DisplayName("Locks on a database server")
class ServerLockManagerContractTests {

    @Nested
    @Execution(ExecutionMode.CONCURRENT)
    class OnPostgres extends LockManagerContract {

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
    class OnMariaDb extends LockManagerContract {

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
    class OnMySql extends LockManagerContract {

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
}
