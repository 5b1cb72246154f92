package io.distributedlock.benchmarks.measure;

import java.util.concurrent.atomic.AtomicInteger;

/** Checks that a semaphore has no more holders than permits. Concurrent holders see their tokens in any order. */
public final class PermitGuard implements Guard {

    private final Violations violations = new Violations();
    private final AtomicInteger holders = new AtomicInteger();
    private final int permits;

    /** Creates a guard for a semaphore with the given number of permits. */
    public PermitGuard(int permits) {
        this.permits = permits;
    }

    @Override
    public void entered(int worker, long token) {
        int now = holders.incrementAndGet();
        if (now > permits) {
            violations.add("worker %d was holder %d of %d permits".formatted(worker, now, permits));
        }
    }

    @Override
    public void left(int worker) {
        holders.decrementAndGet();
    }

    @Override
    public Violations violations() {
        return violations;
    }
}
