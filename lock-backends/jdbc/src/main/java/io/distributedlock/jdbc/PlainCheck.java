package io.distributedlock.jdbc;

import io.distributedlock.internal.Environment;
import io.distributedlock.spi.queue.QueueBackend.Stored;
import io.distributedlock.spi.queue.QueueBackend.Write;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Verifies on the application's own database what the plain dialect relies on. No lock is granted until it has passed.
 */
final class PlainCheck {

    /** How the names of its rows start. No lock has such a row, because a namespace's percent signs are encoded. */
    static final String ROW = "%check:";

    /** Less than the offset of any time zone. */
    private static final Duration MAX_DIFFERENCE = Duration.ofMinutes(10);

    /** The coarsest clock that is accepted. */
    private static final Duration RESOLUTION = Duration.ofMillis(50);

    /**
     * More than a {@code varchar} holds in any of the named databases, and than their drivers bind as one. The largest
     * record would not arrive in time on a slow link.
     */
    private static final int LONG_RECORD = 40_000;

    private record ZoneStatements(String change, String reset) {}

    /** Those of standard SQL, Firebird 4, Oracle and MySQL. The sessions of other databases have no zone. */
    private static final List<ZoneStatements> ZONES = List.of(
            new ZoneStatements("set time zone interval '+09:00' hour to minute", "set time zone local"),
            new ZoneStatements("set time zone '+09:00'", "set time zone local"),
            new ZoneStatements("alter session set time_zone = '+09:00'", "alter session set time_zone = local"),
            new ZoneStatements("set time_zone = '+09:00'", "set time_zone = default"));

    private final PlainTable table;
    private final String row;
    private final String fixClock;
    private final String fixTable;

    PlainCheck(PlainTable table, String row) {
        this.row = row;
        this.table = table;
        this.fixClock = "Set lock.jdbc.dialect to a query that returns the current time in UTC";
        this.fixTable = ("Create table '%s' with %s,"
                        + " which is on the classpath, or set lock.jdbc.initialize-schema=always."
                        + " The user needs select, insert, update and delete")
                .formatted(table.name(), table.script());
    }

    /**
     * @throws IllegalStateException with the fix, if the database does not behave as required
     * @throws SQLException if the connection broke, or the database is slow or read-only
     */
    void run() throws SQLException {
        require("its table cannot be read", fixTable, () -> table.read(ROW).version() == 0);
        checkClock("");
        require(
                "the clock of '%s' does not advance every %s ms"
                        .formatted(table.sql().clock(), RESOLUTION.toMillis()),
                fixClock,
                this::advancesTwice);
        for (ZoneStatements zone : ZONES) {
            if (accepts(zone.change)) {
                try {
                    checkClock(" in a session with another time zone");
                } finally {
                    accepts(zone.reset);
                }
                break;
            }
        }
        delete(); // first, because nothing else could remove the row
        try {
            checkWrites();
        } catch (SQLException | RuntimeException e) {
            try {
                table.delete(row);
            } catch (SQLException | RuntimeException leftForTheNextAttempt) {
                e.addSuppressed(leftForTheNextAttempt);
            }
            throw e;
        }
        delete();
    }

    private void checkClock(String where) throws SQLException {
        require(
                "the query '%s' does not return the time in UTC%s, or this machine's clock is more than %s minutes off"
                        .formatted(table.sql().clock(), where, MAX_DIFFERENCE.toMinutes()),
                fixClock,
                () -> Math.abs(table.now() / 1000 - Environment.SYSTEM.wallMillis()) < MAX_DIFFERENCE.toMillis());
    }

    /** A coarse clock may tick once by chance. */
    private boolean advancesTwice() throws SQLException {
        if (!advances()) {
            return false;
        }
        return advances();
    }

    private boolean advances() throws SQLException {
        long before = table.now();
        long end = System.nanoTime() + RESOLUTION.toNanos();
        boolean isLate;
        do {
            isLate = System.nanoTime() - end > 0;
            if (table.now() > before) {
                return true;
            }
            Environment.SYSTEM.park(1_000_000);
        } while (!isLate);
        return false;
    }

    private void delete() throws SQLException {
        require("a row cannot be deleted", fixTable, () -> {
            table.delete(row);
            return true;
        });
    }

    private void checkWrites() throws SQLException {
        long version = Long.MAX_VALUE - 1; // fails with a column that rounds
        String record = "0 1\n".repeat(Math.min(LONG_RECORD, table.sql().maxRecord()) / 4 - 1) + "end ";
        require(
                "a row cannot be inserted",
                fixTable,
                () -> write(0, version, "").isPresent());
        require(
                "a duplicate key is not recognised",
                fixTable,
                () -> write(0, 1, "").isEmpty());
        require(
                "an update fails, or changes a row with another version",
                fixTable,
                () -> write(version - 1, 1, "").isEmpty());
        require("a record of %s characters does not come back whole".formatted(record.length()), fixTable, () -> {
            OptionalLong written = write(version, 2, record);
            Stored stored = table.read(row);
            return stored.queue().equals(record) && written.equals(OptionalLong.of(stored.written()));
        });
    }

    private OptionalLong write(long expected, long version, String queue) throws SQLException {
        return table.write("", new Write(row, expected, version, queue));
    }

    private boolean accepts(String sql) {
        try (Statement statement = table.connection().createStatement()) {
            statement.execute(sql);
            return true;
        } catch (SQLException _) { // another database
            return false;
        }
    }

    private void require(String problem, String fix, LockTable.Execution<Boolean> holds) throws SQLException {
        try {
            if (!holds.run()) {
                throw failed(problem, fix, null);
            }
        } catch (SQLException e) {
            if (e instanceof SQLTimeoutException
                    || DatabaseState.of(e) != DatabaseState.REJECTING
                    || SqlFailures.isRolledBack(e)
                    || !table.connection().isValid(1)) {
                throw e;
            }
            throw failed(problem, fix, e);
        }
    }

    /** Has no cause, so that nothing takes it for an outage. */
    private static IllegalStateException failed(String problem, String fix, @Nullable SQLException error) {
        return new IllegalStateException("The database cannot keep locks: %s%s. %s"
                .formatted(problem, error == null ? "" : " (" + error.getMessage() + ")", fix));
    }
}
