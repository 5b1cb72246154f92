package io.distributedlock.benchmarks.growth;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.benchmarks.measure.Guard;
import io.distributedlock.benchmarks.measure.HeapGuard;
import io.distributedlock.benchmarks.measure.Threads;
import io.distributedlock.engine.LockEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/** Each instance repeatedly acquires the same name and holds it for 5 ms. */
final class HotName implements Measurement {

    private static final Duration HOLD = Duration.ofMillis(5);
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final Duration ARRIVAL = Duration.ofSeconds(2);
    private static final Duration MAX_WARM_UP = Duration.ofSeconds(30);

    /** Longer than the interval at which a waiter in a database refreshes its claim. */
    private static final Duration WINDOW = Duration.ofSeconds(6);

    private final Instances instances;
    private final Counters counters;
    private final CountingRelay relay;

    HotName(Instances instances, Counters counters, CountingRelay relay) {
        this.instances = instances;
        this.counters = counters;
        this.relay = relay;
    }

    @Override
    public Line measure(int size) throws Exception {
        List<LockEngine> engines = instances.first(size);
        Contest contest = new Contest(LockRequest.of("stock:" + size).waitTime(WAIT));
        try {
            for (int i = 0; i < size; i++) {
                contest.enter(engines.get(i), i + 1);
                LockSupport.parkNanos(ARRIVAL.toNanos() / size);
            }
            warmUp(contest, size);
            Reading before = read(contest);
            Thread.sleep(WINDOW.toMillis());
            return line(size, contest, before, read(contest));
        } finally {
            contest.running = false;
        }
    }

    /** Waits for one more grant per instance, so that waiters have adapted to the rate at which the queue moves. */
    private static void warmUp(Contest contest, int size) throws InterruptedException {
        long grants = contest.grants.sum() + size;
        long until = System.nanoTime() + MAX_WARM_UP.toNanos();
        while (contest.grants.sum() < grants && System.nanoTime() - until < 0) {
            Thread.sleep(100);
        }
    }

    private Reading read(Contest contest) throws IOException {
        OptionalLong conflicts = counters.conflicts();
        return new Reading(conflicts, counters.requests(), relay.bytes(), contest.grants.sum(), System.nanoTime());
    }

    private static Line line(int size, Contest contest, Reading before, Reading after) {
        long grants = after.grants() - before.grants();
        double divisor = Math.max(1, grants);
        String unit = grants == 0 ? " without a grant" : " per grant";
        String result = Line.decimal(grants * 1e9 / (after.nanos() - before.nanos())) + " grants a second";
        if (after.conflicts().isPresent()) {
            // A write that is in progress during a reading can make the difference negative.
            long conflicts = Math.max(
                    0, after.conflicts().orElseThrow() - before.conflicts().orElseThrow());
            result += "; " + Line.decimal(conflicts / divisor) + " conflicts" + unit;
        }
        return new Line(
                Line.load(Part.INSTANCES, size),
                Line.decimal((after.requests() - before.requests()) / divisor) + unit,
                Line.size((after.bytes() - before.bytes()) / divisor) + unit,
                contest.failures.text() + result,
                contest.guard.violations().count(),
                grants == 0 || contest.failures.total() > 0);
    }

    private record Reading(OptionalLong conflicts, long requests, long bytes, long grants, long nanos) {}

    /** The threads that compete for one name. */
    private static final class Contest {

        private final LockRequest request;
        private final Guard guard = new HeapGuard();
        private final LongAdder grants = new LongAdder();
        private final Outcomes failures = new Outcomes();
        private volatile boolean running = true;

        Contest(LockRequest request) {
            this.request = request;
        }

        void enter(LockEngine engine, int worker) {
            Threads.platform().newThread(() -> compete(engine, worker)).start();
        }

        private void compete(LockEngine engine, int worker) {
            while (running) {
                try (Lease lease = engine.acquire(request)) {
                    guard.entered(worker, lease.fencingToken());
                    LockSupport.parkNanos(HOLD.toNanos());
                    guard.left(worker);
                    lease.ensureHeld();
                    grants.increment();
                } catch (RuntimeException e) {
                    failures.add(e);
                }
            }
        }
    }
}
