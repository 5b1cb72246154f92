package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Adapter;
import io.distributedlock.benchmarks.adapter.Adapters;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.report.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Threads in several JVMs contend for the same lock.
 *
 * @param name the scenario's name
 * @param store the store to measure
 */
record SeveralJvms(String name, Store store) implements Scenario {

    /** One round is enough, because the {@link Contenders} are already warmed up. */
    private static final int WARM_UPS = 1;

    @Override
    public String description() {
        return "One name, %d JVMs with %d threads each. Compared with the serial baseline: one thread of one JVM."
                .formatted(Contenders.JVMS, Contenders.THREADS_EACH);
    }

    @Override
    public Set<Store> stores() {
        return Set.of(store);
    }

    @Override
    public boolean usesContenders() {
        return true;
    }

    @Override
    public List<Row> run(Bench bench) throws Exception {
        try {
            return run(bench, bench.contenders().warm(bench, store));
        } catch (Exception e) {
            bench.contenders().close(); // the next scenario must not reuse JVMs that may still be busy
            throw e;
        }
    }

    private List<Row> run(Bench bench, Children children) throws Exception {
        Adapter reference = Adapters.baseline(store);
        double seconds = bench.options().seconds();
        List<Turn> turns = new ArrayList<>();
        turns.add(new Turn(reference.name(), () -> children.alone(reference.name(), name + ":reference", 1, seconds)));
        for (Adapter adapter : bench.adaptersThatWait(store)) {
            String lock = name + ":" + adapter.name();
            turns.add(new Turn(
                    adapter.name(), () -> children.contend(adapter.name(), lock, Contenders.THREADS_EACH, seconds)));
        }
        Rounds rounds = Rounds.run(WARM_UPS, bench.options().rounds(), turns, bench.progress());
        return Ratios.toBaseline(rounds, reference.name()).rows(true);
    }
}
