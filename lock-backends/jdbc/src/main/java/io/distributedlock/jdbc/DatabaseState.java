package io.distributedlock.jdbc;

import io.distributedlock.spi.support.Causes;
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

    private static Predicate<SQLException> text(String... parts) {
        return e -> Stream.of(parts).anyMatch(String.valueOf(e.getMessage())::contains);
    }
}
