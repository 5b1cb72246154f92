package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Adapter;
import io.distributedlock.benchmarks.adapter.Adapters;
import io.distributedlock.benchmarks.adapter.LockClient;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.measure.LockLoad;
import io.distributedlock.benchmarks.measure.Threads;
import io.distributedlock.benchmarks.report.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Without contention: each thread has its own names.
 *
 * @param name the scenario's name
 * @param store the store to measure
 * @param threads the number of threads
 */
record Uncontended(String name, Store store, int threads) implements Scenario {

    private static final int NAMES_EACH = 8;

    @Override
    public String description() {
        return ("Uncontended: %d thread%s in one JVM, each with %d separate names."
                        + " Compared with the baseline at the same thread count.")
                .formatted(threads, threads == 1 ? "" : "s", NAMES_EACH);
    }

    @Override
    public Set<Store> stores() {
        return Set.of(store);
    }

    @Override
    public List<Row> run(Bench bench) throws Exception {
        LockLoad load =
                new LockLoad(Threads.platform(), threads, bench.options().seconds(), 0);
        Adapter baseline = Adapters.baseline(store);
        // Without contention there are no hand-offs, so disabling them makes no difference.
        List<Adapter> all = new ArrayList<>(List.of(baseline));
        all.addAll(bench.adapters(store, adapter -> !adapter.name().endsWith("-no-handoff")));

        try (OpenClients clients = new OpenClients(bench)) {
            List<Turn> turns = new ArrayList<>();
            for (Adapter adapter : all) {
                LockClient client = clients.of(adapter);
                String prefix = name + ":" + adapter.name();
                turns.add(new Turn(adapter.name(), () -> load.onOwnNames(client, prefix, NAMES_EACH)));
            }
            Rounds rounds = Rounds.run(Rounds.WARM_UPS, bench.options().rounds(), turns, bench.progress());
            return Ratios.toBaseline(rounds, baseline.name()).rows(false);
        }
    }
}
