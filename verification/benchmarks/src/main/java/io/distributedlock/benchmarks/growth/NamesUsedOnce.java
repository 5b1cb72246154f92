package io.distributedlock.benchmarks.growth;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.engine.LockEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Acquires and releases each name once, and reports what stays in the store. A size includes the smaller ones. */
final class NamesUsedOnce implements Measurement {

    private static final int INSTANCES = 4;
    private static final int CONCURRENT_CALLS = 128;
    private static final long FIRST_NUMBER = 10_000_000;
    private static final Duration WAIT = Duration.ofSeconds(30);

    /** Time for the cleanup that follows a release. */
    private static final Duration SETTLE = Duration.ofSeconds(1);

    private final List<LockEngine> engines;
    private final Counters counters;
    private final Counters.Contents empty;
    private final Outcomes failures = new Outcomes();
    private long nanosLeft;
    private int used;

    NamesUsedOnce(Instances instances, Counters counters, long seconds) throws IOException {
        this.engines = instances.first(INSTANCES);
        this.counters = counters;
        this.empty = counters.contents();
        this.nanosLeft = TimeUnit.SECONDS.toNanos(seconds);
    }

    @Override
    public Line measure(int size) throws Exception {
        if (nanosLeft <= 0) {
            return Line.withoutFigures(
                    Line.load(Part.NAMES, size), "not measured: raise bench.growth.names-seconds", false);
        }
        int usedBefore = used;
        long requestsBefore = counters.requests();
        useNames(size);
        Thread.sleep(SETTLE.toMillis());
        double requests = (counters.requests() - requestsBefore) / (double) (used - usedBefore);
        Counters.Contents left = counters.contents();
        long entries = Math.max(0, left.entries() - empty.entries());
        return new Line(
                Line.load(Part.NAMES, used) + (used < size ? " (time limit)" : ""),
                Line.decimal(requests) + " per call",
                Line.size((double) Math.max(0, left.bytes() - empty.bytes())) + " left",
                failures.text() + Line.count(entries) + " " + left.unit() + " left",
                0,
                failures.total() > 0);
    }

    private void useNames(int size) throws InterruptedException {
        Semaphore calls = new Semaphore(CONCURRENT_CALLS);
        long end = System.nanoTime() + nanosLeft;
        do {
            calls.acquire();
            var _ = engines.get(used % INSTANCES)
                    .acquireAsync(
                            LockRequest.of("order:" + (FIRST_NUMBER + used)).waitTime(WAIT))
                    .thenCompose(Lease::releaseAsync)
                    .whenComplete((outcome, failure) -> {
                        if (failure != null) {
                            failures.add(failure);
                        } else if (outcome != ReleaseOutcome.RELEASED) {
                            failures.add("releases " + outcome);
                        }
                        calls.release();
                    });
            used++;
        } while (used < size && System.nanoTime() - end < 0);
        calls.acquire(CONCURRENT_CALLS);
        nanosLeft = end - System.nanoTime();
    }
}
