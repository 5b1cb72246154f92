package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.HolderInfo;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.testserver.EmbeddedDatabase;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The plain dialect grants nothing on a database that does not behave as it needs. */
class PlainCheckTests {

    private final TestDatabase source = new TestDatabase(EmbeddedDatabase.HSQLDB.create());

    private void assertRefused(PlainDatabase database, String... texts) {
        try (JdbcLockBackend backend = database.backend(source, "test")) {
            assertThatThrownBy(() -> backend.check().join())
                    .satisfies(failure -> assertThat(backend.isOutage(failure)).isFalse())
                    .hasMessageContainingAll(texts);
            assertThatThrownBy(() -> backend.acquire(claim("order")).join()).hasStackTraceContaining(texts[0]);
        }
    }

    private static LockClaim claim(String name) {
        return LockClaim.exclusive(name, "holder", Duration.ofMinutes(5), new HolderInfo("shop", "host", "main"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            values unix_millis() * 1000 + 3600000000 | does not return the time in UTC, or
            values localtimestamp                    | does not return the time in UTC
            values unix_timestamp() * 1000000        | does not advance
            select sysutcdatetime()                  | SYSUTCDATETIME
            """)
    void clockMustBeFineGrainedUtc(String query, String problem) {
        assertRefused(
                new PlainDatabase(source, query).withTable(script -> script), problem, query, "Set lock.jdbc.dialect");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            primary key         | ''                  | a duplicate key is not recognised
            lock_version bigint | lock_version double | an update with a stale version changes a row
            varchar(1000000)    | varchar(4000)       | 1000000 characters does not come back whole
            plain_lock_test     | other               | its table cannot be read
            """)
    void tableMustMatchItsScript(String original, String changed, String problem) {
        assertRefused(
                new PlainDatabase(source, null).withTable(script -> script.replace(original, changed)),
                problem,
                "schema-hsqldb.sql");
    }

    @Test
    void unknownDialectIsRefusedWithTheChoices() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new PlainDatabase(source, "mssql").backend(source, "test"))
                .withMessageContainingAll("'mssql'", "oracle, sqlserver, db2");
    }

    @Test
    void h2IgnoresTheDialectOfProduction() {
        try (JdbcLockBackend backend = new JdbcLockBackend(TestDatabase.h2(), "plain", TestDatabase.TABLE, "oracle")) {
            assertThat(backend.check().join().findings()).isEmpty();
        }
    }
}
