package io.distributedlock.fencing.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.distributedlock.fencing.FencingToken;
import io.distributedlock.fencing.StaleTokenException;
import io.distributedlock.testserver.PostgresServerExtension;
import io.distributedlock.testserver.internal.RefusedSetting;
import io.distributedlock.testserver.internal.RowsRead;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A PostgreSQL table that was analyzed with ten marks, and then grows before autovacuum notices. */
@Tag("stores")
class AgedFenceTests {

    private static final int GROWTH = 50_000;

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.own();

    private static void enter(JdbcFence fence, int resource, long token) {
        fence.enter("order:" + resource, new FencingToken("order", 0, token, "holder"));
    }

    private static void clean(JdbcFence fence) {
        try (MarkCleaner cleaner = new MarkCleaner(fence, Duration.ofDays(30))) {
            cleaner.clean();
        }
    }

    /** Returns a fence whose session has used each statement often enough to cache its plan. */
    private static JdbcFence afterAQuietTime(FenceDatabase database) {
        JdbcFence fence = database.fence().build();
        database.jdbc.execute("alter table lock_fence set (autovacuum_enabled = off)");
        IntStream.range(0, 10).forEach(i -> enter(fence, i, 1));
        database.jdbc.execute("analyze lock_fence");
        for (int i = 0; i < 15; i++) {
            enter(fence, 0, 1);
            clean(fence);
        }
        grow(database);
        return fence;
    }

    /** The last tenth of the table is old. */
    private static void grow(FenceDatabase database) {
        database.jdbc.execute("""
                insert into lock_fence
                select md5(i::text), 1, 'holder', now() - interval '60 days' * (i > 0.9 * %1$s)::int
                from generate_series(1, %1$s) i""".formatted(GROWTH));
    }

    @Test
    void entryReadsAtMostTenRows() throws SQLException {
        int resources = 100;
        FenceDatabase database = FenceDatabase.postgres(postgres);
        try (database) {
            JdbcFence fence = afterAQuietTime(database);
            IntStream.range(10, 10 + resources).forEach(i -> {
                enter(fence, i, 2);
                enter(fence, i, 3);
                assertThatThrownBy(() -> enter(fence, i, 2)).isInstanceOf(StaleTokenException.class);
            });
        }

        assertThat(RowsRead.from(database.dataSource.getJdbcUrl(), "lock_fence", GROWTH + resources))
                .isBetween((long) resources, 10L * 3 * resources);
    }

    @ParameterizedTest(name = "statistics: {0}")
    @ValueSource(strings = {"small", "current", "emptied"})
    void cleanupReadsAboutAsManyRowsAsItDeletes(String statistics) throws SQLException {
        int emptied = statistics.equals("emptied") ? GROWTH : 0;
        int old = GROWTH / 10;
        FenceDatabase database = FenceDatabase.postgres(postgres);
        try (database) {
            JdbcFence fence = afterAQuietTime(database);
            if (emptied > 0) {
                database.jdbc.execute("delete from lock_fence where length(resource) = 32");
                database.jdbc.execute("vacuum (analyze, truncate off) lock_fence");
                grow(database);
            } else if (statistics.equals("current")) {
                database.jdbc.execute("analyze lock_fence");
            }
            // A hardened server withholds this function.
            database.jdbc.execute("alter function set_config rename to hidden");
            try {
                clean(fence);
            } finally {
                database.jdbc.execute("alter function hidden rename to set_config");
            }
        }

        assertThat(RowsRead.from(database.dataSource.getJdbcUrl(), "lock_fence", GROWTH + 2 * emptied + old) - emptied)
                .isBetween((long) old, 3L * old);
    }

    @Test
    void cleanupWorksIfTheSettingsAreRefused() {
        try (FenceDatabase database = FenceDatabase.postgres(postgres)) {
            JdbcFence fence =
                    database.fence(RefusedSetting.in(database.dataSource)).build();
            enter(fence, 0, 2);
            database.insertMark("old", 1, Instant.EPOCH);

            clean(fence);

            assertThat(database.marks()).containsExactly(2L);
        }
    }

    @Test
    void cleanupWorksIfARefusedSettingMakesThePoolCloseTheConnection() {
        try (FenceDatabase database = FenceDatabase.postgres(postgres);
                HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(
                    RefusedSetting.asUnsupportedIn(new DriverManagerDataSource(database.dataSource.getJdbcUrl())));
            JdbcFence fence = database.fence(pool).build();
            enter(fence, 0, 2);
            database.insertMark("old", 1, Instant.EPOCH);

            clean(fence);

            assertThat(database.marks()).containsExactly(2L);
        }
    }
}
