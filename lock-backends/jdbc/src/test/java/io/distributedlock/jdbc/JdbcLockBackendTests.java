package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.HolderInfo;
import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockClaim;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("the JDBC backend")
class JdbcLockBackendTests {

    /** A separate database for each test, because cleanup deletes the rows of all namespaces. */
    private final TestDatabase database = new TestDatabase("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");

    private final JdbcLockBackend backend = new JdbcLockBackend(database, "sweep", TestDatabase.TABLE);

    @BeforeEach
    void createTable() {
        database.createTable();
    }

    @AfterEach
    void close() {
        backend.close();
    }

    private static LockClaim claim(String name) {
        HolderInfo info = new HolderInfo("application", "instance", "thread");
        return LockClaim.exclusive(name, "holder", Duration.ofMinutes(1), info);
    }

    @Test
    void saysHowToCreateAMissingTable() {
        try (JdbcLockBackend misled = new JdbcLockBackend(database, "test", "no_such_table")) {
            assertThatThrownBy(() -> misled.check().get(30, TimeUnit.SECONDS))
                    .rootCause()
                    .isInstanceOf(SQLException.class);
            assertThatThrownBy(() -> misled.check().get(30, TimeUnit.SECONDS))
                    .cause()
                    .hasMessageContaining("no_such_table")
                    .hasMessageContaining("io/distributedlock/jdbc/schema-h2.sql")
                    .hasMessageContaining("lock.jdbc.initialize-schema=always");
        }
    }

    @Test
    void needsNoReleaseForAClaimThatGotNoConnection() throws Exception {
        TestDatabase missing = new TestDatabase("jdbc:h2:mem:missing;IFEXISTS=TRUE");
        try (JdbcLockBackend unconnected = new JdbcLockBackend(missing, "test", TestDatabase.TABLE)) {
            // The backend remembers a failed claim for some seconds only, so the release follows on its thread.
            CompletableFuture<Boolean> released = unconnected
                    .acquire(claim("a"))
                    .handle((_, failure) -> assertThat(failure).hasCauseInstanceOf(SQLException.class))
                    .thenCompose(_ -> unconnected.release(claim("a"), Duration.ZERO));

            assertThat(released.get(30, TimeUnit.SECONDS)).isFalse();
        }
    }

    @Test
    void reportsTheStatusOfTheDatabase() throws Exception {
        BackendStatus status = backend.check().get(30, TimeUnit.SECONDS);

        assertThat(status.clockDifference()).isBetween(Duration.ofSeconds(-30), Duration.ofSeconds(30));
        assertThat(status.findings()).isEmpty();
        assertThat(backend.description()).isEqualTo("table distributed_lock in H2");
    }

    @Test
    void reportsAnExistingTableThatIgnoresCase() throws Exception {
        database.execute("create table caseless (name varchar_ignorecase(700) primary key, version bigint,"
                + " written bigint, queue varchar)");
        try (JdbcLockBackend caseless = new JdbcLockBackend(database, "test", "caseless")) {
            assertThat(caseless.check().get(30, TimeUnit.SECONDS).findings())
                    .singleElement()
                    .asString()
                    .contains("ignores case", "schema-h2.sql");
        }
    }

    @Test
    void locksOfDifferentNamespacesNeverShareARow() throws Exception {
        try (Client shop = Client.of(database, "shop");
                Client orders = Client.of(database, "shop:orders");
                Client encoded = Client.of(database, "shop%3Aorders")) {
            assertThat(shop.tryAcquire("orders:42")).isPresent();
            assertThat(orders.tryAcquire("42")).isPresent();
            assertThat(encoded.tryAcquire("42")).isPresent();
        }
    }

    @Test
    void opensAllConnectionsAtTheFirstCheck() throws Exception {
        backend.check().get(30, TimeUnit.SECONDS);
        int opened = database.count("information_schema.sessions");

        for (String name : List.of("free", "held")) { // which are locks of different threads
            backend.acquire(claim(name)).get(30, TimeUnit.SECONDS);
            backend.release(claim(name), Duration.ZERO).get(30, TimeUnit.SECONDS);
        }

        assertThat(database.count("information_schema.sessions")).isEqualTo(opened);
    }

    @Test
    void deletesRowsOfFreeLocksOnly() throws Exception {
        backend.acquire(claim("free")).get(30, TimeUnit.SECONDS);
        backend.release(claim("free"), Duration.ZERO).get(30, TimeUnit.SECONDS);
        backend.acquire(claim("held")).get(30, TimeUnit.SECONDS);
        assertThat(rows()).isEqualTo(2);

        backend.deleteUnused(Duration.ofSeconds(-1));

        assertThat(rows()).isEqualTo(1);
        assertThat(backend.release(claim("held"), Duration.ZERO).get(30, TimeUnit.SECONDS))
                .isTrue();
    }

    @Test
    void deletesRowsOfHoldersThatDied() throws Exception {
        backend.acquire(claim("dead").withLeaseTime(Duration.ofMillis(100))).get(30, TimeUnit.SECONDS);

        await().untilAsserted(() -> {
            backend.deleteUnused(Duration.ofSeconds(-1));
            assertThat(rows()).isZero();
        });
    }

    private int rows() throws SQLException {
        return database.count(TestDatabase.TABLE);
    }

    @Test
    void numberOfConnectionsOutsideTheRangeIsRefused() {
        for (int connections : List.of(0, 65)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(
                            () -> new JdbcLockBackend(TestDatabase.h2(), "test", TestDatabase.TABLE, null, connections))
                    .withMessageContainingAll("connections=" + connections, "from 1 to 64");
        }
    }
}
