package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.HolderInfo;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.testserver.EmbeddedDatabase;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("stores")
class PlainUpkeepTests {

    private static LockClaim claim(String name) {
        return LockClaim.exclusive(name, "holder", Duration.ofMinutes(5), new HolderInfo("shop", "host", "main"));
    }

    @ParameterizedTest
    @EnumSource
    void cleanupDeletesOnlyFreeRows(EmbeddedDatabase engine) throws Exception {
        PlainDatabase database = PlainDatabase.on(engine);
        try (JdbcLockBackend backend = database.backend(database.source(), "test")) {
            backend.acquire(claim("held")).join();
            for (int i = 0; i <= TableCleanup.BATCH; i++) {
                backend.acquire(claim("free" + i)).join();
                backend.release(claim("free" + i), Duration.ZERO).join();
            }

            backend.deleteUnused(Duration.ofHours(1));
            assertThat(database.source().count(PlainDatabase.TABLE + " where lock_name like 'test:free%'"))
                    .isEqualTo(TableCleanup.BATCH + 1);

            backend.deleteUnused(Duration.ofHours(-1));
            assertThat(database.source().count(PlainDatabase.TABLE + " where lock_name like 'test:free%'"))
                    .isZero();
            assertThat(backend.inspect("held").join().holders()).hasSize(1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void cleanupGetsPastMoreThanABatchOfRowsThatStay(EmbeddedDatabase engine) throws Exception {
        PlainDatabase database = PlainDatabase.on(engine);
        int rows = TableCleanup.BATCH + 1;
        try (Connection connection = database.source().getConnection();
                PreparedStatement insert = connection.prepareStatement(
                        "insert into " + PlainDatabase.TABLE + " values (?, 'test:a', 1, 1, ?)");
                JdbcLockBackend backend = database.backend(database.source(), "test")) {
            for (int i = 0; i < 3 * rows; i++) {
                insert.setString(1, "%064d".formatted(i));
                insert.setString(2, i < rows ? "a later format" : "1");
                insert.executeUpdate();
            }

            backend.deleteUnused();
        }

        assertThat(database.source().count(PlainDatabase.TABLE)).isEqualTo(rows);
    }
}
