package io.distributedlock.jdbc;

import io.distributedlock.testserver.EmbeddedDatabase;
import io.distributedlock.testserver.PostgresServerExtension;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

class PlainLockTableTests {

    @Nested
    class OnHsqldb extends LockTableContract {

        private final TestDatabase database = new TestDatabase(EmbeddedDatabase.HSQLDB.create(), "hsqldb");

        @Override
        TestDatabase database() {
            return database;
        }
    }

    @Nested
    @Tag("stores")
    class OnSqlite extends LockTableContract {

        private final TestDatabase database = new TestDatabase(EmbeddedDatabase.SQLITE.create(), "sqlite");

        @Override
        TestDatabase database() {
            return database;
        }
    }

    @Nested
    @Tag("stores")
    class OnFirebird extends LockTableContract {

        private final TestDatabase database = new TestDatabase(EmbeddedDatabase.FIREBIRD.create(), "firebird");

        @Override
        TestDatabase database() {
            return database;
        }
    }

    @Nested
    @Tag("stores")
    class OnPostgres extends LockTableContract {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.own();

        @Override
        TestDatabase database() {
            return TestDatabase.plainOnPostgres(postgres.url());
        }
    }

    @Nested
    @Tag("stores")
    class OnDerby extends LockTableContract {

        private final TestDatabase database = new TestDatabase(EmbeddedDatabase.DERBY.create(), "derby");

        @Override
        TestDatabase database() {
            return database;
        }
    }
}
