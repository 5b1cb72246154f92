package io.distributedlock.jdbc;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.MySqlServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import io.distributedlock.testserver.SilentConnectionTests;
import java.net.URI;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("faults")
class DatabaseSilentConnectionTests {

    abstract static class Contract extends SilentConnectionTests {

        abstract String url();

        TestDatabase at(String url) {
            return new TestDatabase(url);
        }

        private URI server() {
            return URI.create(url().substring("jdbc:".length()));
        }

        @BeforeEach
        void createTable() {
            at(url()).createTable();
        }

        @Override
        protected int port() {
            return server().getPort();
        }

        @Override
        protected LockBackend backend(String address, String namespace) {
            TestDatabase database = at(url().replace(server().getAuthority(), address));
            return database.backend(database, namespace);
        }
    }

    @Nested
    class OnPostgres extends Contract {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.any();

        @Override
        String url() {
            return postgres.url();
        }
    }

    @Nested
    class OnMySql extends Contract {

        @RegisterExtension
        static final MySqlServerExtension mySql = MySqlServerExtension.any();

        @Override
        String url() {
            return mySql.url();
        }
    }

    @Nested
    class OnMariaDb extends Contract {

        @RegisterExtension
        static final MariaDbServerExtension mariaDb = MariaDbServerExtension.any();

        @Override
        String url() {
            return mariaDb.url();
        }
    }

    @Nested
    class WithThePlainDialect extends OnPostgres {

        @Override
        TestDatabase at(String url) {
            return TestDatabase.plainOnPostgres(url);
        }
    }
}
