package io.distributedlock.engine;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

/**
 * A reading of both the monotonic clock and the wall clock. The monotonic clock may stop while the host is suspended,
 * and the wall clock may be adjusted. Elapsed time is the larger of the two differences, unless rounding explains the
 * gap. A lease may therefore end too early, but not too late.
 *
 * @param nanos a {@link System#nanoTime()} reading
 * @param wallMillis a {@link System#currentTimeMillis()} reading
 */
record ClockReading(long nanos, long wallMillis) {

    /**
     * How far rounding alone can put the wall clock ahead: a millisecond for the reading, and one for {@link #at}.
     * Counting that would release a lock within the time that {@code Lease.remaining()} has promised to its holder.
     */
    private static final long ROUNDING_NANOS = MILLISECONDS.toNanos(2);

    long nanosSince(ClockReading earlier) {
        return nanosSince(earlier.nanos, earlier.wallMillis);
    }

    /** The time since a reading that was stored as two primitives. */
    long nanosSince(long earlierNanos, long earlierWallMillis) {
        long monotonic = nanos - earlierNanos;
        long wall = MILLISECONDS.toNanos(wallMillis - earlierWallMillis);
        return wall > monotonic + ROUNDING_NANOS ? wall : monotonic;
    }

    /** Derives the reading for another value of the monotonic clock from this one. */
    ClockReading at(long otherNanos) {
        return new ClockReading(otherNanos, wallMillis + NANOSECONDS.toMillis(otherNanos - nanos));
    }
}
