package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.testkit.internal.MixedLoad;
import io.distributedlock.testkit.internal.Occupancy;
import io.distributedlock.testserver.PostgresServerExtension;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A pooler may discard the isolation level that the backend has set. */
@Tag("stores")
class SerializableTests {

    private static final int TURNS = 400;

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.any();

    private final Occupancy occupancy = Occupancy.ofThisProcess();

    @Test
    void serializationErrorsAreRetried() {
        new TestDatabase(postgres.url()).createTable();
        DataSource database = Intercepted.of(
                DataSource.class,
                new TestDatabase(postgres.url() + "&options=-c%20default_transaction_isolation=serializable"),
                method -> !method.equals("setTransactionIsolation"));

        CompletableFuture<Integer> one = CompletableFuture.supplyAsync(() -> load(database));

        assertThat(load(database) + one.join()).isEqualTo(TURNS);
    }

    private int load(DataSource database) {
        try (JdbcLockBackend backend = new JdbcLockBackend(database, "serializable", TestDatabase.TABLE)) {
            return new MixedLoad(backend, occupancy).run(TURNS);
        } catch (ExecutionException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
