package io.distributedlock.internal.job;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockRequest;
import io.distributedlock.internal.lease.EngineWiring;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * The other locks of an attempt whose instance has died. They may have been renewed after the job's lock, and so
 * outlive it by up to one renewal interval. The next attempt would mistake them for locks whose work is in progress.
 */
final class InnerLocks {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private InnerLocks() {}

    /**
     * Whether such locks may exist. A graceful shutdown releases them, and does not count as an attempt. An attempt of
     * this instance has released them too.
     */
    static boolean mayRemain(JobState state, JobRunner runner) {
        JobRunner.OwnRun own = runner.lastRun().get();
        return state.attempts() > 0 && (own == null || own.token() != state.openToken());
    }

    /**
     * Waits for two fifths of the job's lease time, which is a little more than the renewal interval. The wait does not
     * count towards the {@code maxHoldTime}.
     *
     * @return {@code false} if the run must not start, because of a shutdown, an interrupt or the loss of its lock
     */
    static boolean awaitExpiry(JobSpec job, Lease lease, JobTimer timer, BooleanSupplier isStopping) {
        LockRequest lock = EngineWiring.of(job.engine()).orElseThrow().withDefaults(job.lock());
        Duration delay =
                Objects.requireNonNull(lock.leaseTime()).multipliedBy(2).dividedBy(5);
        Duration maxHoldTime = lock.maxHoldTime();
        long end = timer.nanoTime() + delay.toNanos();
        try {
            if (maxHoldTime != null && maxHoldTime.plus(delay).compareTo(LockRequest.MAX_DURATION) <= 0) {
                lease.extend(maxHoldTime.plus(delay));
            }
            for (long left = delay.toNanos(); left > 0; left = end - timer.nanoTime()) {
                if (isStopping.getAsBoolean() || Thread.currentThread().isInterrupted()) {
                    return false;
                }
                timer.sleep(Duration.ofNanos(Math.min(left, POLL_INTERVAL.toNanos())));
            }
            lease.ensureHeld();
            return true;
        } catch (LockLostException e) {
            return false;
        }
    }
}
