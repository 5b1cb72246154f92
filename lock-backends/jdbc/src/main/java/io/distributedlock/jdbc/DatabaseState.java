package io.distributedlock.jdbc;

import io.distributedlock.internal.store.Causes;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What an error says about the database. The first row of the table that matches any of its causes decides. */
enum DatabaseState {
    /** The database or a pooler refuses this client or this request. */
    REJECTING,
    /** The state during a failover, and after connecting to the wrong server. */
    FAILING_OVER,
    UNAVAILABLE;

    private record Row(DatabaseState state, Predicate<SQLException> matches) {}

    /** PgBouncer reports all its errors as this protocol violation, so only their text tells them apart. */
    private static final String POOLER = "08P01";

    private static final List<Row> TABLE = List.of(
            // Oracle: the listener does not know the SID, service or instance, which is also so during a restart.
            new Row(FAILING_OVER, oracle(12505, 12514, 12521)),
            // An unknown alias, no service name, an invalid URL, too many sessions.
            new Row(REJECTING, oracle(12154, 12504, 17067, 12516, 12519, 12520)),
            // The instance is starting or stopping, the database is not open, or the listener blocks connections.
            new Row(UNAVAILABLE, oracle(1033, 1034, 1089, 1090, 1109, 12527, 12528)),
            // SQL Server: the database cannot be opened, or is a secondary replica.
            new Row(FAILING_OVER, sqlServer(4060, 976, 978)),
            // Recovery, a change of roles, no quorum, a shutdown, an upgrade, and the failovers of Azure SQL.
            new Row(UNAVAILABLE, sqlServer(921, 922, 983, 988, 6005, 18401, 40197, 40613)),
            // Db2: a standby, which it reports as a rejected connection, and an instance that is stopped or stopping.
            new Row(FAILING_OVER, code(-1773, -1776)),
            new Row(UNAVAILABLE, code(-1032, -1224)),
            // Credentials, rejected connections, too many connections, a missing or dropped database.
            new Row(REJECTING, state("28", "08004", "53300", "3D000", "57P04")),
            // The same in MySQL and MariaDB, a blocked host or account, an expired password, a packet that is too
            // large.
            new Row(REJECTING, code(1040, 1044, 1045, 1049, 1129, 1130, 1153, 1698, 1862, 3118, 4151)),
            // Settings of the driver, which it reports as failed connections.
            new Row(
                    REJECTING,
                    text("No suitable driver", "Public Key Retrieval is not allowed", "could not be verified by")),
            new Row(
                    UNAVAILABLE,
                    state(POOLER)
                            .and(text(
                                    "connect failed",
                                    "cannot connect",
                                    "server conn crashed",
                                    "server DNS lookup failed",
                                    "server shutting down",
                                    "the database system is",
                                    "client_login_timeout (server down)"))),
            // Older versions do not say why PgBouncer's own login fails.
            new Row(FAILING_OVER, state(POOLER).and(text("server login has been failing, try again later"))),
            new Row(REJECTING, state(POOLER)),
            new Row(FAILING_OVER, SqlFailures::isReadOnly),
            new Row(UNAVAILABLE, SqlFailures::isUnreachable),
            new Row(UNAVAILABLE, e -> e instanceof SQLTimeoutException && !SqlFailures.isLocked(e)));

    static DatabaseState of(Throwable failure) {
        if (Causes.isTlsRejection(failure)) {
            return REJECTING;
        }
        return TABLE.stream()
                .filter(row -> Causes.contain(failure, cause -> cause instanceof SQLException e && row.matches.test(e)))
                .map(Row::state)
                .findFirst()
                .orElseGet(() -> Causes.isNetworkFailure(failure) ? UNAVAILABLE : REJECTING);
    }

    boolean isOutage(boolean hasEverGranted) {
        return this == UNAVAILABLE || (this == FAILING_OVER && hasEverGranted);
    }

    private static Predicate<SQLException> state(String... prefixes) {
        return e -> Stream.of(prefixes).anyMatch(String.valueOf(e.getSQLState())::startsWith);
    }

    private static Predicate<SQLException> code(Integer... codes) {
        Set<Integer> all = Set.of(codes);
        return e -> all.contains(e.getErrorCode());
    }

    private static Predicate<SQLException> oracle(int... codes) {
        return e -> SqlFailures.isOracle(e, codes);
    }

    private static Predicate<SQLException> sqlServer(int... codes) {
        return e -> SqlFailures.isSqlServer(e, codes);
    }

    private static Predicate<SQLException> text(String... parts) {
        return e -> Stream.of(parts).anyMatch(String.valueOf(e.getMessage())::contains);
    }
}
