package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Adapters;
import io.distributedlock.benchmarks.adapter.LockKinds;
import io.distributedlock.benchmarks.adapter.Mutex;
import io.distributedlock.benchmarks.measure.Guard;
import io.distributedlock.benchmarks.measure.HeapGuard;
import io.distributedlock.benchmarks.measure.Load;
import io.distributedlock.benchmarks.measure.LockLoad;
import io.distributedlock.benchmarks.measure.PermitGuard;
import io.distributedlock.benchmarks.measure.Slice;
import io.distributedlock.benchmarks.measure.Threads;
import io.distributedlock.benchmarks.report.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * One kind of call in Redis. The ratio is our throughput divided by Redisson's in the same round.
 *
 * @param name the scenario's name
 * @param calls a description of the calls
 * @param workload makes the calls
 */
record AgainstRedisson(String name, String calls, Workload workload) implements Scenario {

    private static final String REDISSON = "redisson";
    private static final int THREADS = 64;
    private static final int PERMITS = 8;

    /** One turn of one client, whose lock names start with the prefix. */
    interface Workload {
        Slice run(LockKinds client, String prefix, double seconds);
    }

    static Scenario newNames(int threads) {
        AtomicLong next = new AtomicLong();
        return new AgainstRedisson(
                "calls-new-" + threads,
                "A new name for each call, %d thread%s.".formatted(threads, threads == 1 ? "" : "s"),
                (client, prefix, seconds) -> Load.run(
                        Threads.platform(),
                        threads,
                        _ -> () -> acquireAndRelease(client.mutex(prefix + ":" + next.incrementAndGet())),
                        seconds));
    }

    static Scenario group(int size) {
        return new AgainstRedisson(
                "calls-group-" + size, size + " free names in one call, 1 thread.", (client, prefix, seconds) -> {
                    List<String> names = IntStream.range(0, size)
                            .mapToObj(i -> prefix + ":" + i)
                            .toList();
                    return load(1, seconds).onMutexes(() -> client.group(names), new HeapGuard());
                });
    }

    static Scenario readers() {
        return new AgainstRedisson(
                "calls-readers",
                THREADS + " threads take the read lock of one name.",
                (client, prefix, seconds) -> Load.run(
                        Threads.platform(),
                        THREADS,
                        _ -> {
                            Mutex reader = client.reader(prefix);
                            return () -> acquireAndRelease(reader);
                        },
                        seconds));
    }

    static Scenario permits() {
        return new AgainstRedisson(
                "calls-permits",
                "%d threads share a semaphore with %d permits.".formatted(THREADS, PERMITS),
                (client, prefix, seconds) -> {
                    Guard guard = new PermitGuard(PERMITS);
                    return load(THREADS, seconds).onMutexes(() -> client.permit(prefix, PERMITS), guard);
                });
    }

    private static LockLoad load(int threads, double seconds) {
        return new LockLoad(Threads.platform(), threads, seconds, 0);
    }

    private static void acquireAndRelease(Mutex mutex) throws Exception {
        mutex.acquire();
        mutex.release();
    }

    @Override
    public String description() {
        return calls + " Compared with Redisson.";
    }

    @Override
    public List<Row> run(Bench bench) throws Exception {
        double seconds = bench.options().seconds();
        try (OpenClients clients = new OpenClients(bench)) {
            List<Turn> turns = new ArrayList<>();
            for (String adapter : List.of(REDISSON, "ours-redis")) {
                LockKinds client = (LockKinds) clients.of(Adapters.named(adapter));
                turns.add(new Turn(adapter, () -> workload.run(client, name + ":" + adapter, seconds)));
            }
            Rounds rounds = Rounds.run(Rounds.WARM_UPS, bench.options().rounds(), turns, bench.progress());
            return Ratios.toBaseline(rounds, REDISSON).rows(false);
        }
    }
}
