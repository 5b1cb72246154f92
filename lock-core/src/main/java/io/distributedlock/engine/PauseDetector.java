package io.distributedlock.engine;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects a pause of the JVM or its host, such as a GC pause, from a tick that is far too late. All leases are checked
 * at that tick, because the monotonic clock may have stopped too, in which case no timer is due. Ticks only while there
 * are leases.
 */
final class PauseDetector {

    private static final long TICK_NANOS = Duration.ofMillis(20).toNanos();
    private static final long PAUSE_NANOS = Duration.ofMillis(200).toNanos();

    private final EngineClock clock;
    private final ScheduledExecutorService timer;
    private final BooleanSupplier hasLeases;
    private final Runnable checkAll;
    private @Nullable ClockReading lastTick;

    PauseDetector(EngineClock clock, ScheduledExecutorService timer, BooleanSupplier hasLeases, Runnable checkAll) {
        this.clock = clock;
        this.timer = timer;
        this.hasLeases = hasLeases;
        this.checkAll = checkAll;
    }

    synchronized void start() {
        if (lastTick == null) {
            lastTick = clock.now();
            schedule();
        }
    }

    synchronized boolean wasPaused(ClockReading now) {
        return lastTick != null && now.nanosSince(lastTick) > PAUSE_NANOS;
    }

    private void tick() {
        try {
            if (wasPaused(clock.now())) {
                checkAll.run();
            }
        } finally {
            scheduleNextTick();
        }
    }

    private synchronized void scheduleNextTick() {
        if (hasLeases.getAsBoolean()) {
            lastTick = clock.now();
            schedule();
        } else {
            lastTick = null;
        }
    }

    private void schedule() {
        try {
            timer.schedule(this::tick, TICK_NANOS, NANOSECONDS);
        } catch (RejectedExecutionException _) { // shut down
            lastTick = null;
        }
    }
}
