package io.distributedlock.benchmarks.server;

import io.distributedlock.benchmarks.adapter.Postgres;
import org.springframework.jdbc.core.JdbcTemplate;

/** Counts the statements that a PostgreSQL server has executed, including {@code begin} and {@code commit}. */
public final class StatementCounts implements ServerCounts {

    private final JdbcTemplate database;

    /** Creates a counter for the server at {@code host:port}. */
    public StatementCounts(String address) {
        database = new JdbcTemplate(Postgres.unpooled(address));
    }

    /** Returns the number of statements so far, excluding the queries that read the statistics. */
    @Override
    public long now() {
        Long calls = database.queryForObject(
                "select sum(calls) from pg_stat_statements where query not like '%pg_stat_statements%'", Long.class);
        return calls == null ? 0 : calls;
    }
}
