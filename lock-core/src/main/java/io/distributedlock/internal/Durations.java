package io.distributedlock.internal;

import java.time.Duration;

/** Formats durations for messages as users write them in properties. */
public final class Durations {

    private static final long[] SECONDS_PER_UNIT = {86_400, 3_600, 60, 1};
    private static final String UNITS = "dhms";

    private Durations() {}

    /**
     * Returns the exact value in the largest unit that divides it, such as {@code 365d}, {@code 90s} or {@code 1500ms}.
     */
    public static String format(Duration duration) {
        long seconds = duration.toSeconds();
        if (duration.isZero()) {
            return "0s";
        }
        if (duration.toNanosPart() == 0
                || Math.abs(seconds) >= Long.MAX_VALUE / 1_000_000_000) { // too long for nanoseconds
            int unit = 0;
            while (seconds % SECONDS_PER_UNIT[unit] != 0) {
                unit++;
            }
            return seconds / SECONDS_PER_UNIT[unit] + UNITS.substring(unit, unit + 1);
        }
        long nanos = duration.toNanos();
        return nanos % 1_000_000 == 0
                ? nanos / 1_000_000 + "ms"
                : nanos % 1_000 == 0 ? nanos / 1_000 + "us" : nanos + "ns";
    }

    /** Formats a measured time: truncated to milliseconds, or to seconds if it is at least ten seconds. */
    public static String approximately(Duration duration) {
        return format(
                duration.abs().toSeconds() >= 10
                        ? Duration.ofSeconds(duration.toSeconds())
                        : Duration.ofMillis(duration.toMillis()));
    }
}
