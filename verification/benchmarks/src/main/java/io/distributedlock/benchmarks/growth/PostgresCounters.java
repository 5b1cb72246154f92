package io.distributedlock.benchmarks.growth;

import io.distributedlock.benchmarks.adapter.Postgres;
import io.distributedlock.benchmarks.server.StatementCounts;
import java.util.OptionalLong;
import org.springframework.jdbc.core.JdbcTemplate;

/** Statements from {@code pg_stat_statements}, and the size of the table with its indexes. */
final class PostgresCounters implements Counters {

    private final StatementCounts statements;
    private final JdbcTemplate database;

    PostgresCounters(String address) {
        statements = new StatementCounts(address);
        database = new JdbcTemplate(Postgres.unpooled(address));
    }

    @Override
    public long requests() {
        return statements.now();
    }

    @Override
    public OptionalLong conflicts() {
        return OptionalLong.of(number("select sum(calls - rows) from pg_stat_statements"
                + " where query ~* '^(insert into|update) distributed_lock'"));
    }

    @Override
    public Contents contents() {
        return new Contents(
                number("select count(*) from distributed_lock"),
                "rows",
                number("select pg_total_relation_size('distributed_lock')"));
    }

    private long number(String query) {
        Long value = database.queryForObject(query, Long.class);
        return value == null ? 0 : value;
    }
}
