package io.distributedlock.jdbc;

import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.MixedVersionTests;
import io.distributedlock.testserver.MySqlServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
class DatabaseMixedVersionTests {

    abstract static class Contract implements MixedVersionTests {

        abstract TestDatabase database();

        @BeforeEach
        void createTable() {
            database().createTable();
        }

        @Override
        public Class<?> process() {
            return MixedVersionProcess.class;
        }

        @Override
        public String[] store() {
            return new String[] {database().url()};
        }
    }

    @Nested
    class OnPostgres extends Contract {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.any();

        @Override
        TestDatabase database() {
            return new TestDatabase(postgres.url());
        }
    }

    @Nested
    class OnMariaDb extends Contract {

        @RegisterExtension
        static final MariaDbServerExtension mariaDb = MariaDbServerExtension.any();

        @Override
        TestDatabase database() {
            return new TestDatabase(mariaDb.url());
        }
    }

    @Nested
    class OnMySql extends Contract {

        @RegisterExtension
        static final MySqlServerExtension mySql = MySqlServerExtension.any();

        @Override
        TestDatabase database() {
            return new TestDatabase(mySql.url());
        }
    }

    @Nested
    class OnH2 extends Contract {

        @RegisterExtension
        static final H2ServerExtension h2 = new H2ServerExtension();

        @Override
        TestDatabase database() {
            return new TestDatabase(h2.url("mixed"));
        }
    }

    @Nested
    class WithThePlainDialect extends Contract {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.any();

        @Override
        TestDatabase database() {
            return TestDatabase.plainOnPostgres(postgres.url());
        }

        @Override
        public String[] store() {
            return new String[] {postgres.url(), PlainDatabase.POSTGRES_CLOCK};
        }
    }
}
