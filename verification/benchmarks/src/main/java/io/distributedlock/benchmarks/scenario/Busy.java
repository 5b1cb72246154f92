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
 * A busy application, in which each call locks a new name. The ratio is our throughput divided by the peer's in the
 * same round.
 *
 * @param peer the adapter of the library that is usually used with this store
 */
record Busy(String name, Store store, String ours, String peer, int threads) implements Scenario {

    /** The JIT compiler shares the cores with the load, and needs this long. */
    private static final int WARM_UPS = 6;

    /** Shared by all scenarios, because they share tables, in which a name must be new. */
    private static final AtomicLong ORDERS = new AtomicLong();

    Busy(Store store, String peer) {
        this(
                "busy-" + store.name().toLowerCase(Locale.ROOT),
                store,
                "ours-" + store.name().toLowerCase(Locale.ROOT),
                peer,
                64);
    }

    @Override
    public String description() {
        return "A new name for each call, %d threads. Compared with %s.".formatted(threads, peer);
    }

    @Override
    public Set<Store> stores() {
        return Set.of(store);
    }

    @Override
    public List<Row> run(Bench bench) throws Exception {
        try (OpenClients clients = new OpenClients(bench)) {
            List<Turn> turns = new ArrayList<>();
            for (String adapter : List.of(peer, ours)) {
                LockClient client = clients.of(Adapters.named(adapter));
                List<Load.Step> steps = Stream.generate(() -> step(client.mutexesOfOneThread()))
                        .limit(threads)
                        .toList();
                turns.add(new Turn(
                        adapter,
                        () -> Load.run(
                                Threads.platform(),
                                threads,
                                steps::get,
                                bench.options().seconds())));
            }
            Rounds rounds = Rounds.run(WARM_UPS, bench.options().rounds(), turns, bench.progress());
            return Ratios.toBaseline(rounds, peer).rows(false);
        }
    }

    private static Load.Step step(Function<String, Mutex> mutexes) {
        return () -> {
            Mutex order = mutexes.apply("order:" + ORDERS.incrementAndGet());
            order.acquire();
            order.release();
        };
    }
}
