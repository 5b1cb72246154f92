package io.distributedlock.internal;

import java.time.Duration;

/** The default lease time, and how often a lease is renewed. */
public final class LeaseTimes {

    /** Outlasts a failover of Redis or MongoDB with their own defaults. */
    public static final Duration DEFAULT = Duration.ofSeconds(45);

    private static final long USUAL_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

    private LeaseTimes() {}

    /**
     * Returns the time between two renewals: a third of a short lease, a ninth of a long one, and 5 s in between. An
     * outage can begin just before a renewal, so the interval is lost for surviving it.
     */
    public static long renewalIntervalNanos(long leaseNanos) {
        return Math.min(leaseNanos / 3, Math.max(USUAL_INTERVAL_NANOS, leaseNanos / 9));
    }

    /** Like {@link #renewalIntervalNanos}, for durations. */
    public static Duration renewalInterval(Duration lease) {
        return Duration.ofNanos(renewalIntervalNanos(lease.toNanos()));
    }
}
