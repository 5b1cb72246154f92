package io.distributedlock.internal.job;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The due time of one firing.
 *
 * @param time the due time
 * @param isByTimer whether the timer of a {@code fixedRate} or {@code fixedDelay} task fired, as opposed to a test
 * @param untilNext time until this instance needs the lock again; {@code null} to derive it from the schedule
 */
record Due(Instant time, boolean isByTimer, @Nullable Duration untilNext) {

    static Due at(Instant time) {
        return new Due(time, false, null);
    }

    /** The same due time, with another one waiting behind it. */
    Due withBacklog() {
        return new Due(time, isByTimer, Duration.ZERO);
    }
}
