package io.distributedlock.engine;

import io.distributedlock.internal.Durations;
import java.time.Duration;

/**
 * Limits local hand-offs: passing a lock between callers in this instance before other instances get their turn.
 *
 * @param times how many callers may get it after the first one
 * @param time how long hand-offs are allowed, counted from the grant
 */
record HandOffLimits(int times, Duration time) {

    /** Bounded, because each hand-off reserves a fencing token and delays other instances. */
    static final int MAX_TIMES = 1_000;

    static final Duration MAX_TIME = Duration.ofMinutes(1);

    HandOffLimits {
        if (times < 0 || times > MAX_TIMES) {
            throw new IllegalArgumentException(
                    "localHandOffs must be between 0 and %s, but was %s".formatted(MAX_TIMES, times));
        }
        if (time.isNegative() || time.compareTo(MAX_TIME) > 0) {
            throw new IllegalArgumentException("localHandOffTime must be between 0 and %s, but was %s"
                    .formatted(Durations.format(MAX_TIME), Durations.format(time)));
        }
    }
}
