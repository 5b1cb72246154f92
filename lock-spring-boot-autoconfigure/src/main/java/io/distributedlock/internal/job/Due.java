package io.distributedlock.internal.job;

import io.distributedlock.job.JobRecord.Outcome;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The due time of one firing.
 *
 * @param time the due time
 * @param isByTimer whether the timer of a {@code fixedRate} or {@code fixedDelay} task fired, as opposed to a test
 * @param untilNext time until this instance needs the lock again; {@code null} to derive it from the schedule
 * @param unrecorded the end of this instance's run for that time, if the store has not confirmed its record
 */
record Due(
        Instant time,
        boolean isByTimer,
        @Nullable Duration untilNext,
        @Nullable End unrecorded) {

    /** The end of a run. */
    record End(Outcome outcome, Instant began, Instant ended) {}

    static Due at(Instant time) {
        return new Due(time, false, null, null);
    }

    /** The same due time, with another one waiting behind it. */
    Due withAnotherBehind() {
        return new Due(time, isByTimer, Duration.ZERO, unrecorded);
    }

    /** The same due time, for which only the record remains to be written. */
    Due withUnrecorded(End end) {
        return new Due(time, isByTimer, untilNext, end);
    }
}
