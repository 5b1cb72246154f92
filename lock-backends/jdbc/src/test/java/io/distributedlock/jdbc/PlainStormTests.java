package io.distributedlock.jdbc;

import io.distributedlock.testserver.PostgresServerExtension;
import io.distributedlock.testserver.storm.Store;
import io.distributedlock.testserver.storm.StormProcess;
import io.distributedlock.testserver.storm.StormTests;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The storm on the plain dialect, with ten connections for each instance and a server that crashes. */
@Tag("faults")
@Tag("stores")
class PlainStormTests implements StormTests {

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.own();

    /** @param arguments URL of the database, namespace */
    public static void main(String[] arguments) throws Exception {
        StormProcess.run(backend(new TestDatabase(arguments[0]), arguments[1]));
    }

    private static JdbcLockBackend backend(TestDatabase database, String namespace) {
        try {
            return new JdbcLockBackend(database, namespace, PlainDatabase.TABLE, PlainDatabase.POSTGRES_CLOCK, 10);
        } catch (NoSuchMethodError inTheReleasedVersion) {
            return new JdbcLockBackend(database, namespace, PlainDatabase.TABLE, PlainDatabase.POSTGRES_CLOCK);
        }
    }

    @Override
    public Store store() {
        PlainDatabase database = PlainDatabase.at(postgres.url(), PlainDatabase.POSTGRES_CLOCK);
        String namespace = "storm-" + UUID.randomUUID();
        return Store.of(() -> database.leftovers(namespace), postgres.url(), namespace)
                .withFault("crash", () -> {
                    postgres.kill();
                    postgres.start();
                });
    }
}
