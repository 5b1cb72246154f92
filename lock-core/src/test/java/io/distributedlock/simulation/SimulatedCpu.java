package io.distributedlock.simulation;

import io.distributedlock.internal.CpuShortage;
import java.time.Duration;
import java.util.function.LongSupplier;

/** A CPU meter whose answer a test controls. Like the real one, it rules out a shortage only after a measurement. */
public final class SimulatedCpu implements CpuShortage {

    private static final long MEASUREMENT = Duration.ofMillis(15).toNanos();
    private static final long INTERVAL = Duration.ofSeconds(1).toNanos();
    private static final long VALIDITY = Duration.ofMillis(1_500).toNanos();

    private final LongSupplier clock;
    private long shortUntil;
    private long validUntil;
    private long measuredAt;
    private int measurements;
    private int users;

    public SimulatedCpu(LongSupplier clock) {
        this.clock = clock;
        this.shortUntil = clock.getAsLong() - Duration.ofDays(1).toNanos();
        this.validUntil = shortUntil;
        this.measuredAt = shortUntil;
    }

    /** Reports a shortage from now on, for this long. */
    public synchronized void reportShortage(Duration time) {
        shortUntil = clock.getAsLong() + time.toNanos();
    }

    /** Lets the next measurement take an hour, without a result. */
    public synchronized void stall() {
        measuredAt = clock.getAsLong() + Duration.ofHours(1).toNanos();
    }

    public synchronized int measurements() {
        return measurements;
    }

    public synchronized int users() {
        return users;
    }

    @Override
    public synchronized Runnable use() {
        users++;
        return this::leave;
    }

    private synchronized void leave() {
        users--;
    }

    @Override
    public synchronized boolean isRuledOut() {
        long now = clock.getAsLong();
        if (now - measuredAt >= 0) {
            validUntil = measuredAt + VALIDITY;
        }
        if (now - measuredAt >= INTERVAL) {
            measuredAt = now + MEASUREMENT;
            measurements++;
        }
        return validUntil - now > 0 && !isPresent();
    }

    @Override
    public boolean isPresent() {
        return wasPresentSince(clock.getAsLong());
    }

    @Override
    public synchronized boolean wasPresentSince(long nanos) {
        return shortUntil - nanos > 0;
    }
}
