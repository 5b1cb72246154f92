package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.testserver.PostgresServerExtension;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The plain dialect on a server whose driver has both timeouts, as those of Oracle, SQL Server and Db2 do. */
@Tag("stores")
class PlainOnPostgresTests {

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.own();

    private final TestDatabase database = TestDatabase.plainOnPostgres(postgres.url());

    @BeforeEach
    void createTable() {
        database.createTable();
    }

    @Test
    void lockedRowCostsNoOtherHolderItsLock() throws Exception {
        try (JdbcLockBackend backend = database.backend(database, "stuck");
                LockEngine locks = LockEngine.builder(backend)
                        .leaseTime(Duration.ofSeconds(15))
                        .shutdownTimeout(Duration.ZERO)
                        .build();
                Connection administrator = database.getConnection();
                Statement statement = administrator.createStatement()) {
            List<Lease> held = IntStream.range(0, 21)
                    .mapToObj(i ->
                            locks.acquireAsync(LockRequest.of("order:" + i)).join())
                    .toList();
            administrator.setAutoCommit(false);
            statement.execute("delete from %s where lock_name = 'stuck:order:0'".formatted(database.table()));

            await().atMost(Duration.ofMinutes(1)).until(() -> !held.get(0).isHeld());

            // A lost lease stays lost, so one check at the end covers the whole time.
            await().pollDelay(Duration.ofSeconds(3))
                    .untilAsserted(
                            () -> assertThat(held.subList(1, held.size())).allMatch(Lease::isHeld));
            administrator.rollback();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"oracle", "sqlserver", "db2"})
    void vendorsNameLeavesTheOwnDialect(String vendor) throws Exception {
        new TestDatabase(postgres.url()).createTable();

        try (Client client = new Client(new JdbcLockBackend(database, vendor, TestDatabase.TABLE, vendor))) {
            assertThat(client.tryAcquire("order")).isPresent();
            assertThat(client.backend().description()).endsWith("PostgreSQL");
        }
    }

    @Test
    void vendorsNameAppliesToAPlainTableInADatabaseThatEmulatesItsClock() throws Exception {
        database.execute("create function sysutcdatetime() returns timestamp language sql as $$ %s $$"
                .formatted(PlainDatabase.POSTGRES_CLOCK));
        database.execute("alter table %s alter claims type text".formatted(database.table()));

        try (Client client = new Client(new JdbcLockBackend(database, "emulated", database.table(), "sqlserver"))) {
            assertThat(client.tryAcquire("order")).isPresent();
        }
    }
}
