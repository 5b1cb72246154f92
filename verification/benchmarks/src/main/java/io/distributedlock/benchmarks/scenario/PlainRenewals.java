package io.distributedlock.benchmarks.scenario;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.benchmarks.adapter.Postgres;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.measure.Statistics;
import io.distributedlock.benchmarks.report.Metric;
import io.distributedlock.benchmarks.report.Row;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.jdbc.JdbcLockBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * Finds how many locks one instance can keep renewed with the plain SQL dialect.
 *
 * @param name the scenario's name
 */
record PlainRenewals(String name) implements Scenario {

    private static final String CLOCK = "select clock_timestamp() at time zone 'utc'";
    private static final Duration TWO_LEASES = Duration.ofSeconds(30);
    private static final int CONCURRENT_CALLS = 100;

    @Override
    public String description() {
        return "Acquires 1,000 more locks per connection and holds all for 30 s, until a call fails or a lock is lost.";
    }

    @Override
    public Set<Store> stores() {
        return Set.of(Store.POSTGRESQL);
    }

    @Override
    public List<Row> run(Bench bench) throws Exception {
        DataSource database = Postgres.unpooled(bench.servers().address(Store.POSTGRESQL));
        List<Row> rows = new ArrayList<>();
        for (int connections : List.of(2, 10)) {
            try (var backend = new JdbcLockBackend(database, name + connections, "plain_lock", CLOCK, connections);
                    LockEngine locks = LockEngine.builder(backend)
                            .leaseTime(TWO_LEASES.dividedBy(2))
                            .shutdownTimeout(Duration.ZERO)
                            .build()) {
                rows.add(fill(locks, connections));
            }
        }
        return rows;
    }

    private static Row fill(LockEngine locks, int connections) throws InterruptedException {
        List<Lease> held = new ArrayList<>();
        int kept = 0;
        while (acquire(locks, kept + 1_000 * connections, held) && areKept(held)) {
            kept = held.size();
        }
        long lost = held.stream().filter(lease -> !lease.isHeld()).count();
        return new Row(
                connections + " connections",
                Map.of(Metric.KEPT_LOCKS, Statistics.of(List.of((double) kept))),
                0,
                "stopped at %s locks, of which %s were lost".formatted(held.size(), lost));
    }

    /** Returns false if a call fails, or if the renewals leave no time to reach the total within a minute. */
    private static boolean acquire(LockEngine locks, int total, List<Lease> held) {
        long start = System.nanoTime();
        try {
            while (held.size() < total && System.nanoTime() - start < TimeUnit.MINUTES.toNanos(1)) {
                IntStream.range(held.size(), held.size() + CONCURRENT_CALLS)
                        .mapToObj(i -> locks.acquireAsync(LockRequest.of("held:" + i)))
                        .toList()
                        .forEach(call -> held.add(call.join()));
            }
            return held.size() >= total;
        } catch (CompletionException _) {
            return false;
        }
    }

    private static boolean areKept(List<Lease> held) throws InterruptedException {
        Thread.sleep(TWO_LEASES.toMillis());
        return held.stream().allMatch(Lease::isHeld);
    }
}
