package io.distributedlock.fencing.jdbc;

import io.distributedlock.fencing.FencingToken;
import java.math.BigDecimal;
import java.time.Instant;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The fence's statements for PostgreSQL. They run in the application's sessions, so they must avoid a scan of the table
 * without any setting, whatever its statistics say.
 */
final class PostgresMarks {

    /** A conflict is always found by the index, whereas the cached plan of an update may scan the table. */
    private static final String RAISE = """
        insert into %1$s (resource, token, holder, touched) values (?, ?, ?, current_timestamp)
        on conflict (resource) do update
        set token = excluded.token, holder = excluded.holder, touched = current_timestamp
        where %1$s.token < excluded.token or (%1$s.token = excluded.token and %1$s.holder = excluded.holder)\
        """;

    /**
     * Checks the time twice, because a mark may be used between its selection and its deletion. The selection follows
     * the index on the time, because it is ordered and the planner cannot see its bound. The deletion uses the primary
     * key, because {@code coalesce} hides the other index.
     */
    private static final String DELETE = """
        delete from %1$s where coalesce(touched < %2$s, false) and resource = any (array(
            select resource from %1$s where touched < (select %2$s) order by touched limit %3$s))\
        """;

    private final JdbcTemplate jdbc;
    private final String table;
    private final String raise;

    PostgresMarks(JdbcTemplate jdbc, String table) {
        this.jdbc = jdbc;
        this.table = table;
        this.raise = RAISE.formatted(table);
    }

    /** Returns false if the mark is higher already. Either way, its row is locked until the transaction ends. */
    boolean raise(String resource, FencingToken token) {
        return jdbc.update(raise, resource, token.value(), token.holder()) > 0;
    }

    /** The time is part of the text, so that no later pass reuses a plan that was made for a small table. */
    int deleteUntouchedSince(Instant time, int limit) {
        String sql = DELETE.formatted(
                table, "to_timestamp(%s)".formatted(BigDecimal.valueOf(time.toEpochMilli(), 3)), limit);
        return jdbc.update(connection -> connection.prepareStatement(sql));
    }
}
