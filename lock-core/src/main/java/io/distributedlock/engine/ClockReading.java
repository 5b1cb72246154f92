package io.distributedlock.engine;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

/**
 * A reading of both the monotonic clock and the wall clock. The monotonic clock may stop while the host is suspended,
 * and the wall clock may be adjusted. Elapsed time is the larger of the two differences, after subtracting the wall
 * clock's rounding error. So a lease may end too early if the wall clock jumps forward, and a few milliseconds late
 * after a suspension, which its safety margin covers.
 *
 * @param nanos a {@link System#nanoTime()} reading
 * @param wallMillis a {@link System#currentTimeMillis()} reading
 */
record ClockReading(long nanos, long wallMillis) {

    /**
     * The maximum rounding error of a wall-clock difference: 1 ms for the reading, and 1 ms for {@link #at}. The error
     * must not end a lease, because the next holder could start before the time that {@code Lease.remaining()} gave.
     */
    private static final long ROUNDING_MILLIS = 2;

    long nanosSince(ClockReading earlier) {
        return nanosSince(earlier.nanos, earlier.wallMillis);
    }

    /** The time since a reading that was stored as two primitives. */
    long nanosSince(long earlierNanos, long earlierWallMillis) {
        return Math.max(nanos - earlierNanos, MILLISECONDS.toNanos(wallMillis - earlierWallMillis - ROUNDING_MILLIS));
    }

    /** Derives the reading for another value of the monotonic clock from this one. */
    ClockReading at(long otherNanos) {
        return new ClockReading(otherNanos, wallMillis + NANOSECONDS.toMillis(otherNanos - nanos));
    }
}
