package io.distributedlock.engine;

import io.distributedlock.spi.LockBackend;
import java.time.Duration;
import java.util.List;

/**
 * Reacts when the store may have lost its locks (ADR 0046). All leases are renewed at once. While the backend holds
 * back claims, their callers' wait time stands still, and the store does not count as down. Most new calls without a
 * wait time fail.
 */
final class Recovery {

    /** Longer than any pause, so that it covers a call that was delayed by one. */
    private static final Duration LONG_MIN_HOLD_TIME = Duration.ofSeconds(10);

    private final LockBackend backend;
    private final Watchdog watchdog;
    private final LocalQueues queues;
    private final Outages outages;
    private final EngineClock clock;

    /** When the last pause ends, on the monotonic clock. */
    private volatile long pauseEnds;

    Recovery(LockBackend backend, Watchdog watchdog, LocalQueues queues, Outages outages, EngineClock clock) {
        this.backend = backend;
        this.watchdog = watchdog;
        this.queues = queues;
        this.outages = outages;
        this.clock = clock;
        this.pauseEnds = clock.nanos();
    }

    /** See {@link LockBackend#onPossibleLoss}. */
    void begin(Duration pause) {
        watchdog.renewAll();
        if (!pause.isZero()) {
            long now = clock.nanos();
            synchronized (this) {
                pauseEnds = now + Math.max(pause.toNanos(), pauseEnds - now);
            }
            queues.waiters().forEach(waiter -> applyTo(waiter, now));
        }
    }

    /**
     * Whether a caller without a wait time arrives in a pause. After a delay, it would meet calls that came seconds
     * apart, and miss the other half of a double submit, because instances do not pause for the same time.
     *
     * @param held the caller's locks. A running job must not fail halfway
     */
    boolean refuses(Waiter waiter, List<LeaseHandle> held) {
        return pauseEnds - waiter.since() > 0
                && waiter.request().askedWaitTime().isZero()
                && !toleratesDelay(waiter.request())
                && backend.isQueued(waiter.name())
                && held.stream().noneMatch(outer -> outer.lease().request().isJobOrElection())
                && watchdog.all().stream().noneMatch(lease -> lease.name().equals(waiter.name()));
    }

    /** Records or a minHoldTime prevent a second run, and a call with {@code onOutage} prefers one to a failure. */
    private static boolean toleratesDelay(ResolvedRequest request) {
        return request.isJobOrElection()
                || request.skipsOutage()
                || request.minHoldTime().compareTo(LONG_MIN_HOLD_TIME) >= 0;
    }

    /** Extends a caller's wait by the rest of the pause, if that concerns its lock. */
    void applyTo(Waiter waiter, long now) {
        long ends = pauseEnds;
        if (ends - now > 0 && backend.isQueued(waiter.name())) {
            waiter.pause(now, ends);
            outages.granted(waiter.name()); // a pause begins with a write, which proves as much
        }
    }
}
