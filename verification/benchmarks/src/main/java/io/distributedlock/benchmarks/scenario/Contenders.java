package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Adapter;
import io.distributedlock.benchmarks.adapter.Adapters;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.measure.Slice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Child JVMs that contend for one lock. Consecutive scenarios reuse them because warm-up is slow: under contention each
 * JVM initially gets only a few hundred grants per second, and JIT compilation depends on invocation counts.
 */
public final class Contenders implements AutoCloseable {

    static final int JVMS = 4;
    static final int THREADS_EACH = 4;

    /** Total grants across all JVMs after which most of the lock's code is JIT-compiled. */
    private static final long WARM_GRANTS = 60_000;

    /** Limits the warm-up, although slow adapters would still get faster. */
    private static final int MAX_STEPS = 10;

    private static final double STEP_SECONDS = 2;

    private @Nullable Children children;
    private @Nullable Store warmFor;

    /** Creates an instance without starting any JVM. */
    public Contenders() {}

    /** Returns warmed-up JVMs with clients for the store's baseline and for its adapters that can wait. */
    Children warm(Bench bench, Store store) throws Exception {
        Children present = children;
        if (present != null && store == warmFor) {
            return present;
        }
        close();
        warmFor = store;
        List<Adapter> adapters = bench.adaptersThatWait(store);
        List<Adapter> open = new ArrayList<>(adapters);
        Adapter baseline = Adapters.baseline(store);
        open.add(baseline);
        Children made = new Children(bench, JVMS, open);
        children = made;
        warmUp(bench, baseline.name(), () -> made.alone(baseline.name(), "warm-up:baseline", 1, STEP_SECONDS));
        for (Adapter adapter : adapters) {
            String lock = "warm-up:" + adapter.name();
            warmUp(bench, adapter.name(), () -> made.contend(adapter.name(), lock, THREADS_EACH, STEP_SECONDS));
        }
        return made;
    }

    private static void warmUp(Bench bench, String name, Callable<Slice> turn) throws Exception {
        StringBuilder line = new StringBuilder("  warming up: ").append(name);
        long grants = 0;
        for (int step = 0; step < MAX_STEPS && grants < WARM_GRANTS; step++) {
            Slice slice = turn.call();
            if (slice.violations() > 0) {
                throw new IllegalStateException(name + " had a safety violation during warm-up: " + slice.remark());
            }
            grants += slice.grants().stream().mapToLong(each -> each).sum();
            line.append(" %.0f %s".formatted(slice.perSecond(), slice.remark()).stripTrailing());
        }
        bench.progress().accept(line.toString());
    }

    /** Stops any running JVMs. New ones are started on demand. */
    @Override
    public void close() throws IOException {
        Children present = children;
        children = null;
        if (present != null) {
            present.close();
        }
    }
}
