package io.distributedlock.sample.lab.instance;

import io.distributedlock.Lease;
import io.distributedlock.LockException;
import io.distributedlock.LockInterruptedException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Acquires the lock, writes to the resource twice and releases the lock, in a loop until it is interrupted. */
final class Worker implements Runnable {

    private static final String LOCK = "stock:42";

    /** Long enough for every instance in a long queue to get its turn. */
    private static final Duration WAIT_TIME = Duration.ofMinutes(5);

    /** A delay above this counts as a pause. Longer than the scheduling delays of a busy machine. */
    private static final long PAUSE_MILLIS = 1000;

    /** A choice of a store, with its number. */
    record Choice(String epoch, String store) {}

    private final LockManager locks;
    private final LockKind kind;
    private final Choice choice;
    private final long workMillis;
    private final BooleanSupplier isPartitioned;
    private final Reporter reporter;

    /**
     * Creates a worker, without acquiring a lock.
     *
     * @param choice reported with each claim, because the laboratory may have chosen another store by then
     * @param workMillis how long an instance works under one lock, on average
     * @param isPartitioned whether the store is unreachable
     */
    Worker(
            LockManager locks,
            LockKind kind,
            Choice choice,
            long workMillis,
            BooleanSupplier isPartitioned,
            Reporter reporter) {
        this.locks = locks;
        this.kind = kind;
        this.choice = choice;
        this.workMillis = workMillis;
        this.isPartitioned = isPartitioned;
        this.reporter = reporter;
    }

    @Override
    public void run() {
        try {
            while (true) {
                Thread.sleep(withJitter(workMillis / 2));
                if (kind == LockKind.NONE) {
                    workWithoutLock();
                } else {
                    workUnderLock();
                }
            }
        } catch (InterruptedException | LockInterruptedException _) {
            // The worker was told to stop.
        }
    }

    private void workWithoutLock() throws InterruptedException {
        reporter.report("claim", "EXCLUSIVE", choice.epoch(), choice.store());
        reporter.report("grant", 0);
        long millis = withJitter(workMillis);
        long start = System.nanoTime();
        boolean isDue = false;
        try {
            Thread.sleep(millis);
            isDue = true;
        } finally {
            if (isDue || wasPaused(start, millis)) {
                reporter.report("write", 0, "");
            }
            reporter.report("release");
        }
    }

    private void workUnderLock() throws InterruptedException {
        LockRequest request = kind.request(LOCK).waitTime(WAIT_TIME);
        reporter.report("claim", request.mode(), choice.epoch(), choice.store());
        try (Lease lease = locks.acquire(request)) {
            reporter.report("grant", lease.fencingToken());
            work(lease);
        } catch (LockException e) {
            reporter.report("withdrawn");
            if (e instanceof LockInterruptedException) {
                throw e;
            }
        }
    }

    private void work(Lease lease) throws InterruptedException {
        long millis = withJitter(workMillis);
        try {
            boolean isHeld = changeAfter(millis / 7, lease) && changeAfter(millis - millis / 7, lease);
            // The lock cannot be released while the store is unreachable, so work continues until the lease expires.
            while (isHeld && isPartitioned.getAsBoolean()) {
                isHeld = changeAfter(millis / 2, lease);
            }
        } finally {
            // Reported before the release, so that the laboratory sees it before the next grant.
            if (lease.isHeld()) {
                reporter.report(isPartitioned.getAsBoolean() ? "withdrawn" : "release");
            } else {
                reporter.report("lost", lease.lost().toCompletableFuture().join());
            }
        }
    }

    /** Works for some time and changes the resource. Returns whether the lock is still held. */
    private boolean changeAfter(long millis, Lease lease) throws InterruptedException {
        long start = System.nanoTime();
        boolean isDue = false;
        try {
            lease.lost().toCompletableFuture().get(millis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            isDue = lease.isHeld();
        } catch (ExecutionException e) {
            throw new IllegalStateException("A lost lease has a reason", e);
        } finally {
            if (isDue || wasPaused(start, millis)) {
                reporter.report("write", lease.fencingToken(), lease.holder());
            }
        }
        return lease.isHeld();
    }

    /**
     * A paused process resumes where it stopped: it sends its write before it can notice that its lease has expired, or
     * that it is to stop.
     */
    private static boolean wasPaused(long startNanos, long workMillis) {
        return System.nanoTime() - startNanos > TimeUnit.MILLISECONDS.toNanos(workMillis + PAUSE_MILLIS);
    }

    private static long withJitter(long millis) {
        return ThreadLocalRandom.current().nextLong(millis * 7 / 10, millis * 13 / 10 + 1);
    }
}
