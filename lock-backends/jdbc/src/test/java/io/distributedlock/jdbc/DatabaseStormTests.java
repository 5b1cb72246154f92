package io.distributedlock.jdbc;

import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.MySqlServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import io.distributedlock.testserver.storm.Store;
import io.distributedlock.testserver.storm.StormProcess;
import io.distributedlock.testserver.storm.StormTests;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A crash of the server loses nothing. */
@Tag("faults")
@Tag("stores")
class DatabaseStormTests {

    abstract static class Contract implements StormTests {

        /** @param arguments URL of the database, namespace */
        public static void main(String[] arguments) throws Exception {
            StormProcess.run(new JdbcLockBackend(new TestDatabase(arguments[0]), arguments[1], TestDatabase.TABLE));
        }

        static Store at(String url) {
            TestDatabase database = new TestDatabase(url);
            database.createTable();
            String namespace = "storm-" + UUID.randomUUID();
            return Store.of(() -> JdbcFixture.leftovers(database, namespace), url, namespace);
        }
    }

    @Nested
    class OnPostgres extends Contract {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.own();

        @Override
        public Store store() {
            return at(postgres.url()).withFault("crash", () -> {
                postgres.kill();
                postgres.start();
            });
        }
    }

    @Nested
    class OnMariaDb extends Contract {

        @RegisterExtension
        static final MariaDbServerExtension mariaDb = MariaDbServerExtension.own();

        @Override
        public Store store() {
            return at(mariaDb.url() + "&useServerPrepStmts=true").withFault("crash", () -> {
                mariaDb.kill();
                mariaDb.start();
            });
        }
    }

    @Nested
    class OnMySql extends Contract {

        @RegisterExtension
        static final MySqlServerExtension mySql = MySqlServerExtension.own();

        @Override
        public Store store() {
            return at(mySql.url()).withFault("crash", () -> {
                mySql.kill();
                mySql.start();
            });
        }
    }

    @Nested
    class OnH2 extends Contract {

        @RegisterExtension
        static final H2ServerExtension h2 = new H2ServerExtension();

        @Override
        public Store store() {
            return at(h2.url("storm-" + UUID.randomUUID()));
        }
    }
}
