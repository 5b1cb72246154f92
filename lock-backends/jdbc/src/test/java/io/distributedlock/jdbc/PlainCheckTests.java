package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.HolderInfo;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.testserver.EmbeddedDatabase;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The plain dialect grants nothing on a database that does not behave as it needs. */
class PlainCheckTests {

    private final TestDatabase source = new TestDatabase(EmbeddedDatabase.HSQLDB.create());

    private void assertRefused(PlainDatabase database, String... texts) {
        assertRefused(database, source, texts);
    }

    private static void assertRefused(PlainDatabase database, DataSource connections, String... texts) {
        try (JdbcLockBackend backend = database.backend(connections, "test")) {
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
            lock_version bigint | lock_version double | changes a row with another version
            varchar(1000000)    | varchar(4000)       | 40000 characters does not come back whole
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            select, insert, update | a row cannot be deleted
            select, insert, delete | an update fails
            select, update, delete | a row cannot be inserted
            """)
    void missingPrivilegeIsNamedAndLeavesNoRow(String privileges, String problem) throws SQLException {
        new PlainDatabase(source, null).withTable(script -> script);
        source.execute("create user \"shop\" password 'shop'");
        source.execute("grant %s on %s to \"shop\"".formatted(privileges, PlainDatabase.TABLE));

        assertRefused(
                new PlainDatabase(source, null),
                new TestDatabase(source.url() + ";user=shop;password=shop"),
                problem,
                "The user needs select, insert, update and delete");

        assertThat(source.count(PlainDatabase.TABLE)).isZero();
    }

    @Test
    void checksThatCannotDeleteTheirRowLeaveOnlyOne() throws SQLException {
        PlainDatabase database = new PlainDatabase(source, null).withTable(script -> script);
        source.execute("create trigger keep before delete on %s for each row signal sqlstate '45000'"
                .formatted(PlainDatabase.TABLE));

        assertRefused(database, "a row cannot be deleted");

        assertThat(source.count(PlainDatabase.TABLE)).isOne();
    }

    @Test
    void missingRowCountIsExplained() throws SQLException {
        PlainDatabase database = new PlainDatabase(source, null).withTable(script -> script);

        assertRefused(database, withoutCounts(DataSource.class, source), "set nocount off");

        assertThat(source.count(PlainDatabase.TABLE)).isZero();
    }

    /** Replies as SQL Server's driver does with NOCOUNT. */
    private static <T> T withoutCounts(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    Object result;
                    try {
                        result = method.invoke(target, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                    return switch (method.getName()) {
                        case "getConnection" -> withoutCounts(Connection.class, (Connection) result);
                        case "prepareStatement" -> withoutCounts(PreparedStatement.class, (PreparedStatement) result);
                        case "executeUpdate" -> -1;
                        default -> result;
                    };
                }));
    }
}
