package io.distributedlock.jdbc;

import io.distributedlock.testserver.PostgresServerExtension;
import io.distributedlock.testserver.storm.Store;
import io.distributedlock.testserver.storm.StormProcess;
import io.distributedlock.testserver.storm.StormTests;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The storm on the plain dialect, with a server that crashes. */
@Tag("faults")
@Tag("stores")
class PlainStormTests {

    abstract static class Contract implements StormTests {

        static Store on(PostgresServerExtension postgres) {
            PlainDatabase database = PlainDatabase.at(postgres.url(), PlainDatabase.POSTGRES_CLOCK);
            String namespace = "storm-" + UUID.randomUUID();
            return Store.of(() -> database.leftovers(namespace), postgres.url(), namespace)
                    .withFault("crash", () -> {
                        postgres.kill();
                        postgres.start();
                    });
        }
    }

    @Nested
    class WithDefaultConnections extends Contract {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.own();

        /** @param arguments URL of the database, namespace */
        public static void main(String[] arguments) throws Exception {
            StormProcess.run(new JdbcLockBackend(
                    new TestDatabase(arguments[0]), arguments[1], PlainDatabase.TABLE, PlainDatabase.POSTGRES_CLOCK));
        }

        @Override
        public Store store() {
            return on(postgres);
        }
    }

    @Nested
    class WithTenConnections extends Contract {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.own();

        /** @param arguments URL of the database, namespace */
        public static void main(String[] arguments) throws Exception {
            StormProcess.run(new JdbcLockBackend(
                    new TestDatabase(arguments[0]),
                    arguments[1],
                    PlainDatabase.TABLE,
                    PlainDatabase.POSTGRES_CLOCK,
                    10));
        }

        @Override
        public Store store() {
            return on(postgres);
        }
    }
}
