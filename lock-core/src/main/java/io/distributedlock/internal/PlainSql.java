package io.distributedlock.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Which SQL dialect a database gets, and what the plain one needs to know about it (ADR 0042). The lock table and the
 * fence share it.
 *
 * @param name the value of {@code lock.jdbc.dialect}, and the suffix of the schema scripts
 * @param detectedAs how the driver's product name starts; {@code null} for a database that is not tested, and must be
 *     chosen explicitly
 * @param clock a query for the time: a timestamp in UTC, or microseconds since 1970
 * @param maxRecord how many characters the record of a lock may have
 */
public record PlainSql(String name, @Nullable String detectedAs, String clock, int maxRecord) {

    private static final String QUERY = "plain";
    private static final List<String> OWN = List.of("PostgreSQL", "MariaDB", "MySQL", "H2");

    private static final int LARGE_OBJECT = 1_000_000;
    private static final int VARCHAR = 32_000;

    /** On a UTF-8 connection, Firebird accepts no longer parameter. */
    private static final int FIREBIRD_PARAMETER = 8_000;

    private static final List<PlainSql> KNOWN = List.of(
            new PlainSql("oracle", null, "select sys_extract_utc(systimestamp) from dual", LARGE_OBJECT),
            new PlainSql("sqlserver", null, "select sysutcdatetime()", LARGE_OBJECT),
            new PlainSql(
                    "db2", null, "select current_timestamp - current_timezone from sysibm.sysdummy1", LARGE_OBJECT),
            new PlainSql("derby", "Apache Derby", "values lock_clock_millis() * 1000", LARGE_OBJECT),
            new PlainSql("firebird", "Firebird", "select current_timestamp from rdb$database", FIREBIRD_PARAMETER),
            new PlainSql("hsqldb", "HSQL", "values unix_millis() * 1000", LARGE_OBJECT),
            new PlainSql(
                    "sqlite",
                    "SQLite",
                    "select cast(round((julianday('now') - 2440587.5) * 86400000) as integer) * 1000",
                    LARGE_OBJECT));

    /**
     * Reads a value of {@code lock.jdbc.dialect}.
     *
     * @throws IllegalArgumentException if it is neither a known name nor a query
     */
    public static PlainSql of(String dialect) {
        String value = dialect.strip();
        if (value.matches("(?is)(select|values|call)\\b.+")) {
            return new PlainSql(QUERY, null, value, VARCHAR);
        }
        return KNOWN.stream()
                .filter(known -> known.name.equalsIgnoreCase(value))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        ("'%s' is not a dialect. Use one of %s, or a query for the database's time in UTC."
                                        + " PostgreSQL, MariaDB, MySQL and H2 need none")
                                .formatted(
                                        Printable.of(dialect),
                                        KNOWN.stream().map(PlainSql::name).collect(Collectors.joining(", ")))));
    }

    /**
     * Recognises the databases that have their own dialect.
     *
     * @return {@code postgresql}, {@code mariadb}, {@code mysql} or {@code h2}, which is the suffix of its schema
     *     scripts
     */
    public static Optional<String> ownDialect(DatabaseMetaData database) throws SQLException {
        // The MySQL driver reports MariaDB as MySQL.
        String product = String.valueOf(database.getDatabaseProductVersion()).contains("MariaDB")
                ? "MariaDB"
                : database.getDatabaseProductName();
        return OWN.stream().filter(own -> own.equals(product)).findFirst().map(own -> own.toLowerCase(Locale.ROOT));
    }

    /**
     * Returns the plain dialect of the fence; empty if the database has its own dialect, or is not supported.
     *
     * @param chosen the value of {@code lock.jdbc.dialect}
     */
    public static Optional<PlainSql> forMarks(DatabaseMetaData database, @Nullable PlainSql chosen)
            throws SQLException {
        if (ownDialect(database).isPresent()) {
            return Optional.empty();
        }
        return chosen == null ? detect(database.getDatabaseProductName()) : Optional.of(chosen);
    }

    /**
     * Like {@link #forMarks}, for the lock table. A query replaces an own dialect. A vendor's name does that only if
     * the plain table exists, as in a database that emulates the vendor's: otherwise it is meant for the fence. H2
     * always has its own dialect, so that an application's tests can keep its settings.
     */
    public static Optional<PlainSql> forLocks(Connection connection, String table, @Nullable PlainSql chosen)
            throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        boolean isReplaced = chosen != null
                && ownDialect(database).filter(own -> !own.equals("h2")).isPresent()
                && (chosen.name.equals(QUERY) || hasPlainTable(connection, table));
        return isReplaced ? Optional.ofNullable(chosen) : forMarks(database, chosen);
    }

    /** A wrong {@code false} is safe: the statements of the own dialects fail on a plain table. */
    private static boolean hasPlainTable(Connection connection, String table) {
        try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(1);
            try (ResultSet none = statement.executeQuery("select * from " + table + " where 1 = 0")) {
                return none.findColumn("lock_version") > 0;
            }
        } catch (SQLException _) { // no such table or column
            return false;
        }
    }

    /** Returns the dialect of a database that is tested, by its driver's product name. */
    public static Optional<PlainSql> detect(String product) {
        return KNOWN.stream()
                .filter(known -> known.detectedAs != null && product.startsWith(known.detectedAs))
                .findFirst();
    }

    /** Returns the message for a database that is neither detected nor chosen. */
    public static String unsupported(String product) {
        return ("Unsupported database '%s': set lock.jdbc.dialect to oracle,"
                        + " sqlserver or db2, or to a query for the database's time in UTC")
                .formatted(product);
    }

    /** Returns 64 hex digits, so that collations, padding, character sets and index limits do not matter. */
    public static String keyOf(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }

    /** Returns a name as ASCII, for people who read the table. */
    public static String readable(String name) {
        return name.replaceAll("[^ -~]", "?");
    }

    /**
     * Returns the number of rows that a statement has changed.
     *
     * @throws IllegalStateException if the driver reported none
     */
    public static int counted(int rows) {
        if (rows < 0) {
            throw new IllegalStateException("The database does not report how many rows a statement has changed,"
                    + " as SQL Server with NOCOUNT. Set spring.datasource.hikari.connection-init-sql=set nocount off,"
                    + " or the init SQL of your pool");
        }
        return rows;
    }
}
