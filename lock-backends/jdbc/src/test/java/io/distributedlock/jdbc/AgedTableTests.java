package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.LockGrant;
import io.distributedlock.testserver.PgBouncer;
import io.distributedlock.testserver.PostgresServerExtension;
import io.distributedlock.testserver.internal.RefusedSetting;
import io.distributedlock.testserver.internal.RowsRead;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A PostgreSQL table that was analyzed with ten rows, and then grows before autovacuum notices. */
@Tag("stores")
class AgedTableTests {

    private static final int GROWTH = 20_000;
    private static final int LOCKS = 2_000;

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.own();

    private static TestDatabase withNewTable(boolean isPlain) throws SQLException {
        TestDatabase database =
                isPlain ? TestDatabase.plainOnPostgres(postgres.url()) : new TestDatabase(postgres.url());
        database.execute("drop table if exists " + database.table());
        database.createTable();
        database.execute("alter table %s set (autovacuum_enabled = off)".formatted(database.table()));
        return database;
    }

    private static TestDatabase behind(PgBouncer pooler, String option) {
        return new TestDatabase(pooler.urlWithPreparedStatements() + "&" + option);
    }

    /** Adds the rows of locks that have long been free. Their names need escaping in SQL. */
    private static void grow(TestDatabase database) throws SQLException {
        database.execute(
                "insert into %s select left(md5(i::text), 20) || '''?;\\{', %s i, 1, '1' from generate_series(1, %s) i"
                        .formatted(database.table(), database.plain() == null ? "" : "'old',", GROWTH));
    }

    /** Acquires, renews and releases locks concurrently, so that several share a statement. */
    private static void lock(JdbcLockBackend backend, int from, int count) {
        List<LockGrant> grants =
                IntStream.range(from, from + count)
                        .mapToObj(i -> backend.acquire(Client.claim("order:" + i)))
                        .toList()
                        .stream()
                        .map(reply -> reply.join().orElseThrow())
                        .toList();
        backend.renew(grants).join();
        grants.stream()
                .map(grant -> backend.release(grant.claim(), Duration.ZERO))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static void assertCheapAfterAQuietNight(
            TestDatabase database, DataSource connections, AutoCloseable afterwards) throws Exception {
        try (afterwards;
                JdbcLockBackend backend = database.backend(connections, "test")) {
            lock(backend, 0, 10);
            database.execute("analyze " + database.table());
            for (int i = 0; i < 12; i++) {
                lock(backend, 0, 1);
                lock(backend, 0, 6);
            }
            grow(database);
            for (int i = 10; i < LOCKS + 10; i += 50) {
                lock(backend, i, 1);
                lock(backend, i + 1, 49);
            }
        }
        assertThat(RowsRead.from(postgres.url(), database.table(), GROWTH + LOCKS))
                .isBetween((long) LOCKS, 10L * LOCKS);
    }

    @ParameterizedTest(name = "plain dialect: {0}")
    @ValueSource(booleans = {false, true})
    void lockReadsAtMostTenRows(boolean isPlain) throws Exception {
        TestDatabase database = withNewTable(isPlain);

        assertCheapAfterAQuietNight(database, database, () -> {});
    }

    @ParameterizedTest(name = "plain dialect: {0}, prepareThreshold: {1}")
    @CsvSource({"false, 5", "false, -1", "true, 5", "true, -1"})
    void behindAPoolerNoStatementIsPreparedOnTheServer(boolean isPlain, int prepareThreshold) throws Exception {
        TestDatabase database = withNewTable(isPlain);
        PgBouncer pooler = PgBouncer.before(postgres.url());
        TestDatabase pooled = new TestDatabase(pooler.urlWithPreparedStatements());

        assertCheapAfterAQuietNight(database, behind(pooler, "prepareThreshold=" + prepareThreshold), () -> {
            try (pooler) {
                assertThat(pooled.count("pg_prepared_statements")).isZero();
            }
        });
    }

    @Test
    void databaseThatRefusesTheSettingStillWorks() throws Exception {
        TestDatabase database = withNewTable(false);

        assertCheapAfterAQuietNight(database, RefusedSetting.in(database), () -> {});
    }

    @ParameterizedTest(name = "plain dialect: {0}, prepareThreshold: {1}")
    @CsvSource({"false, 5", "false, -1", "true, 5", "true, -1"})
    void smallTableIsNotScannedBehindAPooler(boolean isPlain, int prepareThreshold) throws Exception {
        TestDatabase database = withNewTable(isPlain);
        int locks = 150;
        try (PgBouncer pooler = PgBouncer.before(postgres.url());
                JdbcLockBackend backend =
                        database.backend(behind(pooler, "prepareThreshold=" + prepareThreshold), "test")) {
            lock(backend, 0, 10);
            database.execute("analyze " + database.table());
            for (int i = 10; i < locks; i += 10) {
                lock(backend, i, 1);
                lock(backend, i + 1, 9);
            }
            assertThat(new TestDatabase(pooler.urlWithPreparedStatements())
                            .count("pg_settings where name = 'enable_seqscan' and setting = 'on'"))
                    .isOne();
        }

        assertThat(RowsRead.from(postgres.url(), database.table(), locks)).isBetween((long) locks, 10L * locks);
    }

    /** The connection is direct, direct with refused settings, or behind a pooler with an option of the driver. */
    @ParameterizedTest(name = "plain dialect: {0}, connection: {1}, statistics: {2}")
    @CsvSource({
        "false, direct, none",
        "false, direct, small",
        "false, direct, emptied",
        "false, refused, none",
        "false, refused, small",
        "false, refused, emptied",
        "false, preferQueryMode=extended, none",
        "false, preferQueryMode=extended, small",
        "false, preferQueryMode=extended, emptied",
        "false, preferQueryMode=simple, none",
        "false, preferQueryMode=simple, small",
        "false, preferQueryMode=simple, emptied",
        "false, prepareThreshold=-1, none",
        "false, prepareThreshold=-1, small",
        "false, prepareThreshold=-1, emptied",
        "true, direct, emptied",
        "true, refused, emptied",
        "true, preferQueryMode=extended, emptied",
        "true, preferQueryMode=simple, emptied",
        "true, prepareThreshold=-1, emptied"
    })
    void cleanupReadsEachRowAFewTimes(boolean isPlain, String connection, String statistics) throws Exception {
        boolean isPooled = connection.contains("=");
        int emptied = statistics.equals("emptied") ? GROWTH : 0;
        TestDatabase database = withNewTable(isPlain);
        DataSource direct = connection.equals("refused") ? RefusedSetting.in(database) : database;
        try (PgBouncer pooler = isPooled ? PgBouncer.before(postgres.url()) : null;
                JdbcLockBackend backend = database.backend(isPooled ? behind(pooler, connection) : direct, "test")) {
            if (emptied > 0) {
                grow(database);
                database.execute("delete from " + database.table());
            }
            lock(backend, 0, 10);
            if (!statistics.equals("none")) {
                database.execute("vacuum (analyze, truncate off) " + database.table());
            }
            grow(database);

            backend.deleteUnused();
        }

        assertThat(RowsRead.from(postgres.url(), database.table(), 2 * (GROWTH + emptied)) - emptied)
                .isBetween((long) GROWTH, 4L * GROWTH);
    }

    @Test
    void cleanupOfAllAnalyzedNamesNeedsNoSettingToAvoidAScan() throws Exception {
        TestDatabase database = withNewTable(false);
        database.execute(
                "insert into %s select '!' || i, i, 1, '1' from generate_series(1, 300) i".formatted(database.table()));
        database.execute("analyze " + database.table());
        grow(database);

        try (JdbcLockBackend backend = database.backend(RefusedSetting.in(database), "test")) {
            backend.deleteUnused();
        }

        assertThat(RowsRead.from(postgres.url(), database.table(), 2 * GROWTH)).isBetween((long) GROWTH, 4L * GROWTH);
    }

    @Test
    void cleanupReadsTheRowsThatItKeepsOnlyOnce() throws Exception {
        TestDatabase database = withNewTable(false);
        int old = GROWTH / 50;
        database.execute("""
                insert into %s
                select md5(i::text), i, case when i <= %s then 1 else extract(epoch from now()) * 1e6 end, '1'
                from generate_series(1, %s) i""".formatted(database.table(), old, GROWTH));

        try (JdbcLockBackend backend = database.backend(database, "test")) {
            backend.deleteUnused();
        }

        assertThat(RowsRead.from(postgres.url(), database.table(), GROWTH + old))
                .isBetween((long) GROWTH, GROWTH + 4L * old);
    }

    @Test
    void cleanupWorksWithForcedBinaryTransfer() throws Exception {
        TestDatabase database = withNewTable(false);
        database.execute("insert into %s values ('old', 1, 1, '1')".formatted(database.table()));
        try (PgBouncer pooler = PgBouncer.before(postgres.url());
                JdbcLockBackend backend = database.backend(behind(pooler, "prepareThreshold=-1"), "test")) {
            backend.deleteUnused();
        }

        assertThat(database.count(database.table())).isZero();
    }

    @Test
    void cleanupByRangeKeepsAHeldLockBetweenUnusedOnes() throws Exception {
        TestDatabase database = withNewTable(false);
        database.execute("insert into %s values ('a', 1, 1, '1'), ('z', 2, 1, '1')".formatted(database.table()));
        try (Client client = new Client(database.backend(RefusedSetting.in(database), "test"))) {
            client.acquire("order");

            client.backend().deleteUnused();

            assertThat(database.count(database.table() + " where name in ('a', 'z')"))
                    .isZero();
            assertThat(database.count(database.table() + " where name = 'test:order'"))
                    .isOne();
        }
    }
}
