package io.distributedlock.jdbc;

import io.distributedlock.testkit.contract.BackendFixture;
import io.distributedlock.testkit.contract.LockBackendContract;
import io.distributedlock.testserver.EmbeddedDatabase;
import io.distributedlock.testserver.PostgresServerExtension;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The contract on the plain dialect. */
@Execution(ExecutionMode.CONCURRENT)
class PlainContractTests {

    @Nested
    @Tag("stores")
    class OnHsqldb extends LockBackendContract {

        private static final Supplier<PlainDatabase> DATABASE = PlainDatabase.once(EmbeddedDatabase.HSQLDB);

        @Override
        protected BackendFixture newFixture() {
            return DATABASE.get().fixture();
        }
    }

    @Nested
    @Tag("stores")
    class OnDerby extends LockBackendContract {

        private static final Supplier<PlainDatabase> DATABASE = PlainDatabase.once(EmbeddedDatabase.DERBY);

        @Override
        protected BackendFixture newFixture() {
            return DATABASE.get().fixture();
        }
    }

    @Nested
    @Tag("stores")
    class OnSqlite extends LockBackendContract {

        private static final Supplier<PlainDatabase> DATABASE = PlainDatabase.once(EmbeddedDatabase.SQLITE);

        @Override
        protected BackendFixture newFixture() {
            return DATABASE.get().fixture();
        }
    }

    @Nested
    @Tag("stores")
    class OnFirebird extends LockBackendContract {

        private static final Supplier<PlainDatabase> DATABASE = PlainDatabase.once(EmbeddedDatabase.FIREBIRD);

        @Override
        protected BackendFixture newFixture() {
            return DATABASE.get().fixture();
        }
    }

    @Nested
    @Tag("stores")
    class OnPostgres extends LockBackendContract {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.own();

        @Override
        protected BackendFixture newFixture() {
            return PlainDatabase.at(postgres.url(), PlainDatabase.POSTGRES_CLOCK)
                    .fixture();
        }
    }

    @Nested
    @Tag("stores")
    class WithTenConnections extends LockBackendContract {
        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.own();

        /** The clauses run concurrently, each with two backends. */
        @BeforeAll
        static void allowMoreSessions() throws Exception {
            new TestDatabase(postgres.url()).execute("alter system set max_connections = 600");
            postgres.kill();
            postgres.start();
        }

        @Override
        protected BackendFixture newFixture() {
            return PlainDatabase.at(postgres.url(), PlainDatabase.POSTGRES_CLOCK)
                    .fixture(10);
        }
    }
}
