package io.distributedlock.fencing.jdbc;

import io.distributedlock.fencing.FencingToken;
import io.distributedlock.internal.PlainSql;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The fence table in SQL that every database has (ADR 0042). Resources and holders are stored as hashes, so that no
 * collation can confuse two. A mark's age is measured with the application's clock, like its retention.
 */
record PlainMarks(JdbcTemplate jdbc, String table) {

    static final String COLUMNS = "id, resource_name, token, holder, touched";

    /** SQLite reports no SQL states. */
    private static final int SQLITE_CONSTRAINT = 19;

    /** SQLite's code for a statement that it cannot compile, as with a missing table. */
    private static final int SQLITE_ERROR = 1;

    /** SQL Server's codes for an unknown column or table, and a missing permission on either. */
    private static final Set<Integer> UNUSABLE_TABLE = Set.of(207, 208, 229, 230);

    /** Translates the errors that Spring does not categorize, because their states are not those of standard SQL. */
    static @Nullable DataAccessException translate(String task, @Nullable String sql, SQLException e) {
        String state = String.valueOf(e.getSQLState());
        boolean isSqlServer = state.startsWith("S0");
        if (isSqlServer
                ? UNUSABLE_TABLE.contains(e.getErrorCode())
                : e.getSQLState() == null && e.getErrorCode() == SQLITE_ERROR) {
            return new BadSqlGrammarException(task, String.valueOf(sql), e);
        }
        // An update conflict under snapshot isolation, in SQL Server and in Oracle.
        boolean isConflict = (isSqlServer && e.getErrorCode() == 3960)
                || (e.getErrorCode() == 8177 && String.valueOf(e.getMessage()).contains("ORA-"));
        return isConflict
                ? new CannotAcquireLockException("%s; SQL [%s]; %s".formatted(task, sql, e.getMessage()), e)
                : null;
    }

    /** @return false if the mark is higher already */
    boolean raise(String resource, FencingToken token) {
        if (update(resource, token) || insert(resource, token) || update(resource, token)) {
            return true;
        }
        List<?> marks = jdbc.queryForList(
                "select token from %s where id = ?".formatted(table), Long.class, PlainSql.keyOf(resource));
        if (marks.isEmpty()) {
            throw JdbcMarks.retryable(resource); // the row is newer than this transaction's snapshot
        }
        return false;
    }

    private boolean update(String resource, FencingToken token) {
        String holder = PlainSql.keyOf(token.holder());
        long value = token.value();
        return change(
                        ("update %s set token = ?, holder = ?, touched = ? where id = ? and (token < ? or (token = ?"
                                        + " and holder = ?))")
                                .formatted(table),
                        value,
                        holder,
                        System.currentTimeMillis(),
                        PlainSql.keyOf(resource),
                        value,
                        value,
                        holder)
                > 0;
    }

    private boolean insert(String resource, FencingToken token) {
        try {
            return change(
                            "insert into %s (%s) values (?, ?, ?, ?, ?)".formatted(table, COLUMNS),
                            PlainSql.keyOf(resource),
                            PlainSql.readable(resource),
                            token.value(),
                            PlainSql.keyOf(token.holder()),
                            System.currentTimeMillis())
                    > 0;
        } catch (DataAccessException e) {
            // Drivers differ in whether they report a duplicate key as such.
            if (e instanceof DataIntegrityViolationException
                    || (e.getCause() instanceof SQLException cause
                            && cause.getSQLState() == null
                            && cause.getErrorCode() == SQLITE_CONSTRAINT)) {
                return false;
            }
            throw e;
        }
    }

    private int change(String sql, Object... values) {
        return PlainSql.counted(jdbc.update(sql, values));
    }

    List<String> untouchedSince(Instant time, int limit) {
        return jdbc.query(
                "select id from %s where touched < ?".formatted(table),
                (PreparedStatement find) -> {
                    find.setLong(1, time.toEpochMilli());
                    find.setMaxRows(limit);
                },
                (row, _) -> row.getString(1));
    }

    /** Checks the time again, because a mark may have been used since it was selected. */
    int deleteUntouchedSince(Instant time, List<String> ids) {
        return ids.stream()
                .mapToInt(id -> jdbc.update(
                        "delete from %s where id = ? and touched < ?".formatted(table), id, time.toEpochMilli()))
                .sum();
    }
}
