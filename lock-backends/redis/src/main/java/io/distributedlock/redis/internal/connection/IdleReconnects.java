package io.distributedlock.redis.internal.connection;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Reconnects to a server although no call needs it. An idle instance then pauses when the others do, meets the same
 * silence, and writes its job records back before their pause ends (ADR 0046).
 */
final class IdleReconnects {

    /** The server may be gone for good. */
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private static final Duration MIN_INTERVAL = Duration.ofMillis(100);
    private static final Duration MAX_INTERVAL = Duration.ofMillis(500);

    private final Supplier<CompletableFuture<?>> attempt;
    private final Timing timing;
    private final BooleanSupplier isStillNeeded;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile boolean closed;

    /** @param isStillNeeded asked after each failed attempt */
    IdleReconnects(Supplier<CompletableFuture<?>> attempt, Timing timing, BooleanSupplier isStillNeeded) {
        this.attempt = attempt;
        this.timing = timing;
        this.isStillNeeded = isStillNeeded;
    }

    /** The first attempt is made at once, like that of a holder: if one hangs, so does the other. */
    void begin() {
        if (!closed && isRunning.compareAndSet(false, true)) {
            attemptIn(0, timing.nanoTime() + LIMIT.toNanos());
        }
    }

    private void attemptIn(long nanos, long ends) {
        timing.alarms().set(nanos, () -> attempt.get().whenComplete((_, failure) -> attempted(failure == null, ends)));
    }

    private void attempted(boolean hasSucceeded, long ends) {
        if (hasSucceeded || closed || ends - timing.nanoTime() <= 0 || !isStillNeeded.getAsBoolean()) {
            isRunning.set(false);
        } else {
            attemptIn(timing.random().nextLong(MIN_INTERVAL.toNanos(), MAX_INTERVAL.toNanos()), ends);
        }
    }

    void close() {
        closed = true;
    }
}
