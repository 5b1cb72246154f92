package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Adapter;
import io.distributedlock.benchmarks.adapter.Adapters;
import io.distributedlock.benchmarks.adapter.LockClient;
import io.distributedlock.benchmarks.adapter.Mutex;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.measure.LockLoad;
import io.distributedlock.benchmarks.measure.Slice;
import io.distributedlock.benchmarks.measure.Statistics;
import io.distributedlock.benchmarks.measure.Threads;
import io.distributedlock.benchmarks.report.Metric;
import io.distributedlock.benchmarks.report.Row;
import io.distributedlock.benchmarks.server.ServerCounts;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * Measures the cost of an acquire/release pair. Adapters alternate after each pair, because commit and network
 * latencies vary from second to second.
 *
 * @param name the scenario's name
 * @param store the store to measure: Redis, PostgreSQL or MongoDB
 */
record Pairs(String name, Store store) implements Scenario {

    private static final int NAMES = 8;

    /** Per adapter; long enough for JIT compilation. */
    private static final double WARM_UP_SECONDS = 3;

    @Override
    public String description() {
        return ("One thread acquires and releases a lock; the adapters alternate after each pair."
                        + " Statements per pair are counted by the server, including begin and commit in a database:"
                        + " uncontended, and with %d threads contending for one lock.")
                .formatted(Contended.THREADS);
    }

    @Override
    public Set<Store> stores() {
        return Set.of(store);
    }

    @Override
    public List<Row> run(Bench bench) throws Exception {
        List<Adapter> adapters = new ArrayList<>(List.of(Adapters.baseline(store)));
        adapters.addAll(bench.adapters(store, adapter -> !adapter.name().endsWith("-no-handoff")));
        String address = bench.servers().address(store);
        try (OpenClients open = new OpenClients(bench);
                ServerCounts counts = ServerCounts.of(store, address)) {
            List<LockClient> clients = new ArrayList<>();
            for (Adapter adapter : adapters) {
                clients.add(open.of(adapter));
            }
            List<LongConsumer> pairs = clients.stream().map(Pairs::pair).toList();
            double seconds = adapters.size() * bench.options().seconds();
            Interleaved.medians(pairs, adapters.size() * WARM_UP_SECONDS);
            List<double[]> rounds = new ArrayList<>();
            for (int round = 0; round < bench.options().rounds(); round++) {
                rounds.add(Interleaved.medians(pairs, seconds));
            }
            List<Row> rows = new ArrayList<>();
            for (int i = 0; i < adapters.size(); i++) {
                int which = i;
                Map<Metric, Statistics> metrics = new EnumMap<>(Metric.class);
                metrics.put(
                        Metric.P50_MICROS,
                        Statistics.of(rounds.stream().map(round -> round[which]).toList()));
                metrics.put(Metric.RATIO, Interleaved.ratio(rounds, 0, which));
                rows.add(withCosts(counts, bench.options(), adapters.get(i), clients.get(i), metrics));
            }
            return rows;
        }
    }

    private static LongConsumer pair(LockClient client) {
        List<Mutex> locks = IntStream.range(0, NAMES)
                .mapToObj(i -> client.mutex("pair:" + i))
                .toList();
        return turn -> {
            Mutex lock = locks.get((int) (turn % NAMES));
            try {
                lock.acquire();
                lock.release();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        };
    }

    /** Adds the cost per pair to the metrics. The row also reports the violations and failures of these runs. */
    static Row withCosts(
            ServerCounts counts, Options options, Adapter adapter, LockClient client, Map<Metric, Statistics> metrics) {
        LockLoad alone = new LockLoad(Threads.platform(), 1, options.seconds(), 0);
        List<Slice> slices = new ArrayList<>();
        Map<Metric, List<Double>> costs = new EnumMap<>(Metric.class);
        for (int round = 0; round < options.rounds(); round++) {
            Map<Metric, Double> before = totals(counts);
            Slice slice = alone.onOneName(client, "alone");
            totals(counts)
                    .forEach((metric, total) -> costs.computeIfAbsent(metric, _ -> new ArrayList<>())
                            .add((total - before.getOrDefault(metric, 0.0)) / slice.totalGrants()));
            slices.add(slice);
        }
        if (adapter.has(Adapter.Trait.WAITS)) {
            long before = counts.now();
            Slice slice = new LockLoad(Threads.platform(), Contended.THREADS, options.seconds(), 0)
                    .onOneName(client, "contended");
            costs.put(Metric.STATEMENTS_CONTENDED, List.of((double) (counts.now() - before) / slice.totalGrants()));
            slices.add(slice);
        }
        costs.forEach((metric, all) -> metrics.put(metric, Statistics.of(all)));
        Slice all = Slice.together(slices);
        return new Row(adapter.name(), metrics, all.violations(), all.remark());
    }

    private static Map<Metric, Double> totals(ServerCounts counts) {
        Map<Metric, Double> totals = new EnumMap<>(Metric.class);
        totals.put(Metric.STATEMENTS, (double) counts.now());
        counts.cpuSeconds().ifPresent(seconds -> totals.put(Metric.SERVER_MICROS, seconds * 1e6));
        ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .ifPresent(time -> totals.put(Metric.CLIENT_MICROS, time.toNanos() / 1e3));
        return totals;
    }
}
