package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Adapter;
import io.distributedlock.benchmarks.adapter.LockClient;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.measure.Intruder;
import io.distributedlock.benchmarks.measure.Statistics;
import io.distributedlock.benchmarks.report.Metric;
import io.distributedlock.benchmarks.server.CommandCounts;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** A JVM that holds many leases of one adapter and does nothing else. */
final class Holding implements AutoCloseable {

    /** Three renewal periods of a lease of 15 s. */
    private static final double REST_SECONDS = 15;

    /** Two renewal periods, for the effects of acquiring to subside. JIT compilation takes longer, for any adapter. */
    private static final double SETTLE_SECONDS = 10;

    private static final int INTRUSIONS = 100;

    private final Bench bench;
    private final Adapter adapter;
    private final Children child;
    private final CommandCounts counts;
    private final String prefix;
    private final String locks;
    private final Map<Metric, Statistics> metrics = new EnumMap<>(Metric.class);
    private String remark = "";
    private long violations;
    private int count;

    Holding(Bench bench, Adapter adapter, String scenario) throws Exception {
        this.bench = bench;
        this.adapter = adapter;
        child = new Children(bench, 1, List.of(adapter));
        counts = new CommandCounts(bench.servers().address(Store.REDIS));
        prefix = scenario + ":" + adapter.name() + ":";
        locks = adapter.name() + " " + prefix;
    }

    void measure(int leases) throws Exception {
        count = leases;
        // The warm-up locks stay held, because a release may leave data behind. The growth scenario measures that.
        hold("warm-up:", Math.max(1, leases / 100));
        metrics.put(Metric.HEAP_BYTES, exactly(hold("", count)));
        child.request(0, "rest " + SETTLE_SECONDS);
        metrics.put(Metric.COMMANDS_PER_SECOND, exactly(rest()));
        intrude();
        release();
    }

    Map<Metric, Statistics> metrics() {
        return metrics;
    }

    /** The number of held locks that a second client acquired. */
    long violations() {
        return violations;
    }

    /** Describes the first lock that could not be acquired, had two holders, or was lost without a fault. */
    String remark() {
        return remark;
    }

    private double hold(String more, int leases) throws IOException {
        String[] reply =
                child.request(0, "hold %s%s %d".formatted(locks, more, leases)).split(" ", 2);
        note(reply[1]);
        return Double.parseDouble(reply[0]);
    }

    private double rest() throws IOException {
        long before = counts.now();
        double cpu = Double.parseDouble(child.request(0, "rest " + REST_SECONDS));
        metrics.put(Metric.CPU_PERCENT, exactly(cpu * 100));
        double commands = (counts.now() - before) / REST_SECONDS;
        bench.progress().accept("  %s: CPU %.1f %%, %.0f commands per second".formatted(locks, cpu * 100, commands));
        return commands;
    }

    /** Uses a short-lived client in this JVM, so that the child's CPU time and idle command count are unaffected. */
    private void intrude() throws Exception {
        if (!remark.isEmpty()) {
            return; // not all of them are held
        }
        try (LockClient second = bench.open(adapter)) {
            Intruder intruder = new Intruder(second);
            intruder.tryLocks(prefix, count, INTRUSIONS);
            violations += intruder.violations().count();
            note(intruder.violations().first());
            note(intruder.failures());
        }
    }

    private void release() throws IOException {
        note(child.request(0, "release"));
    }

    private void note(String failures) {
        if (remark.isEmpty()) {
            remark = failures;
        }
    }

    static Statistics exactly(double value) {
        return new Statistics(value, value, value);
    }

    @Override
    public void close() throws IOException {
        child.close();
        counts.close();
    }
}
