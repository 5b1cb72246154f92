package io.distributedlock.engine;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

/**
 * A reading of both the monotonic clock and the wall clock. The monotonic clock may stop while the host is suspended,
 * and the wall clock may be adjusted. Elapsed time is the larger of the two differences, so a lease may end too early,
 * but never too late. The wall clock has millisecond resolution, which alone can end a lease 1 or 2 ms early.
 *
 * @param nanos a {@link System#nanoTime()} reading
 * @param wallMillis a {@link System#currentTimeMillis()} reading
 */
record ClockReading(long nanos, long wallMillis) {

    long nanosSince(ClockReading earlier) {
        return nanosSince(earlier.nanos, earlier.wallMillis);
    }

    /** The time since a reading that was stored as two primitives. */
    long nanosSince(long earlierNanos, long earlierWallMillis) {
        return Math.max(nanos - earlierNanos, MILLISECONDS.toNanos(wallMillis - earlierWallMillis));
    }

    /** Derives the reading for another value of the monotonic clock from this one. */
    ClockReading at(long otherNanos) {
        return new ClockReading(otherNanos, wallMillis + NANOSECONDS.toMillis(otherNanos - nanos));
    }
}
