package io.distributedlock.benchmarks.scenario;

import io.distributedlock.HolderInfo;
import io.distributedlock.benchmarks.adapter.Postgres;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.measure.Statistics;
import io.distributedlock.benchmarks.report.Metric;
import io.distributedlock.benchmarks.report.Row;
import io.distributedlock.benchmarks.server.StatementCounts;
import io.distributedlock.jdbc.JdbcLockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Measures the database cost of many held locks, and of many holders of one lock.
 *
 * @param name the scenario's name
 */
record DatabaseRows(String name) implements Scenario {

    private static final String TABLE = "distributed_lock";
    private static final int HELD = 1_000;
    private static final int WARM_UP = 3_000;
    private static final int STEPS = 1_000;

    @Override
    public String description() {
        return ("This library on PostgreSQL: renewing %,d locks at once;"
                        + " and one more holder joining or leaving a shared lock, with the size of the lock's row.")
                .formatted(HELD);
    }

    @Override
    public Set<Store> stores() {
        return Set.of(Store.POSTGRESQL);
    }

    @Override
    public List<Row> run(Bench bench) throws Exception {
        String address = bench.servers().address(Store.POSTGRESQL);
        DataSource database = Postgres.unpooled(address);
        List<Row> rows = new ArrayList<>();
        try (JdbcLockBackend backend = new JdbcLockBackend(database, name, TABLE)) {
            rows.add(renewal(backend, new StatementCounts(address)));
            for (int holders : new int[] {1, 50, 200}) {
                rows.add(shared(backend, holders, new JdbcTemplate(database)));
            }
        }
        return rows;
    }

    private static Row renewal(JdbcLockBackend backend, StatementCounts counts) throws Exception {
        List<LockGrant> held = new ArrayList<>();
        for (int i = 0; i < HELD; i++) {
            held.add(acquire(backend, claim("held-" + i)));
        }
        Callable<?> renewal = () -> backend.renew(held).get();
        micros(renewal, 30);
        long before = counts.now();
        List<Double> micros = micros(renewal, 10);
        double statements = (counts.now() - before) / 10.0;
        return new Row(
                "renewal of " + HELD,
                Map.of(Metric.P50_MICROS, Statistics.of(micros), Metric.STATEMENTS, Statistics.of(List.of(statements))),
                0,
                "");
    }

    private static Row shared(JdbcLockBackend backend, int holders, JdbcTemplate database) throws Exception {
        String lock = "shared-" + holders;
        for (int i = 0; i < holders; i++) {
            acquire(backend, claim(lock).shared(0));
        }
        Callable<?> pair = () -> {
            LockClaim claim = claim(lock).shared(0);
            acquire(backend, claim);
            return backend.release(claim, Duration.ZERO).get();
        };
        micros(pair, WARM_UP);
        List<Double> steps =
                micros(pair, STEPS).stream().map(micros -> micros / 2).toList();
        Double bytes = Objects.requireNonNull(database.queryForObject(
                "select octet_length(queue) from " + TABLE + " where name like ?", Double.class, "%:" + lock));
        return new Row(
                holders + " shared",
                Map.of(Metric.P50_MICROS, Statistics.of(steps), Metric.ROW_BYTES, Statistics.of(List.of(bytes))),
                0,
                "");
    }

    private static LockClaim claim(String lock) {
        HolderInfo info = new HolderInfo("shop", "shop-7c9d5b6f4-x2x9p", "http-nio-8080-exec-12");
        return LockClaim.exclusive(lock, UUID.randomUUID().toString(), Duration.ofMinutes(10), info);
    }

    private static LockGrant acquire(JdbcLockBackend backend, LockClaim claim) throws Exception {
        return backend.acquire(claim).get().orElseThrow();
    }

    private static List<Double> micros(Callable<?> call, int times) throws Exception {
        List<Double> micros = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            long begin = System.nanoTime();
            call.call();
            micros.add((System.nanoTime() - begin) / 1e3);
        }
        return micros;
    }
}
