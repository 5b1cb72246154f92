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

@Tag("stores")
@DisplayName("Locks on a database server")
class ServerLockManagerContractTests {

    @Nested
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
