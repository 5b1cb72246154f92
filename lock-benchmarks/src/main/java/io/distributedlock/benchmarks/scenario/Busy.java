package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Adapters;
import io.distributedlock.benchmarks.adapter.LockClient;
import io.distributedlock.benchmarks.adapter.Mutex;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.measure.Load;
import io.distributedlock.benchmarks.measure.Threads;
import io.distributedlock.benchmarks.report.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A busy application, in which each call locks a new name. The ratio is our throughput divided by the peer's in the same
 * round.
 *
 * @param peer the adapter of the library that is usually used with this store
 */
record Busy(Store store, String peer) implements Scenario {

    private static final int THREADS = 64;

    /** The JIT compiler shares the cores with the load, and needs this long. */
    private static final int WARM_UPS = 6;

    @Override
    public String name() {
        return "busy-" + store.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public String description() {
        return "A new name for each call, %d threads. Compared with %s.".formatted(THREADS, peer);
    }

    @Override
    public Set<Store> stores() {
        return Set.of(store);
    }

    @Override
    public List<Row> run(Bench bench) throws Exception {
        AtomicLong orders = new AtomicLong();
        try (OpenClients clients = new OpenClients(bench)) {
            List<Turn> turns = new ArrayList<>();
            for (String adapter : List.of(peer, "ours-" + store.name().toLowerCase(Locale.ROOT))) {
                LockClient client = clients.of(Adapters.named(adapter));
                List<Load.Step> steps = Stream.generate(() -> step(client.mutexesOfOneThread(), orders))
                        .limit(THREADS)
                        .toList();
                turns.add(new Turn(
                        adapter,
                        () -> Load.run(
                                Threads.platform(),
                                THREADS,
                                steps::get,
                                bench.options().seconds())));
            }
            Rounds rounds = Rounds.run(WARM_UPS, bench.options().rounds(), turns, bench.progress());
            return Ratios.toBaseline(rounds, peer).rows(false);
        }
    }

    private static Load.Step step(Function<String, Mutex> mutexes, AtomicLong orders) {
        return () -> {
            Mutex order = mutexes.apply("order:" + orders.incrementAndGet());
            order.acquire();
            order.release();
        };
    }
}
