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
 * All threads of one JVM contend for the same lock.
 *
 * @param name the scenario's name
 * @param store the store to measure
 */
record Contended(String name, Store store) implements Scenario {

    static final int THREADS = 16;

    @Override
    public String description() {
        return "One name, %d threads of one JVM. Compared with the serial baseline: one thread without contention."
                .formatted(THREADS);
    }

    @Override
    public Set<Store> stores() {
        return Set.of(store);
    }

    @Override
    public List<Row> run(Bench bench) throws Exception {
        Adapter reference = Adapters.baseline(store);
        LockLoad load =
                new LockLoad(Threads.platform(), THREADS, bench.options().seconds(), 0);
        LockLoad referenceLoad =
                new LockLoad(Threads.platform(), 1, bench.options().seconds(), 0);
        try (OpenClients clients = new OpenClients(bench)) {
            List<Turn> turns = new ArrayList<>();
            LockClient referenceClient = clients.of(reference);
            turns.add(new Turn(reference.name(), () -> referenceLoad.onOneName(referenceClient, name + ":reference")));
            for (Adapter adapter : bench.adaptersThatWait(store)) {
                LockClient client = clients.of(adapter);
                turns.add(new Turn(adapter.name(), () -> load.onOneName(client, name + ":" + adapter.name())));
            }
            Rounds rounds = Rounds.run(Rounds.WARM_UPS, bench.options().rounds(), turns, bench.progress());
            return Ratios.toBaseline(rounds, reference.name()).rows(true);
        }
    }
}
