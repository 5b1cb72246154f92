package io.distributedlock.internal.job;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.internal.declaration.JobSchedule;
import io.distributedlock.internal.lease.CallOptions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Replaces the records of a job in a store that keeps or accepts none. A run is marked by a second lock, which stays
 * taken for its minHoldTime: one for each due time, or one for the period.
 */
final class RunMarks {

    /** How long after the next due time an instance may still stand by for this one. */
    private static final Duration BACKLOG_TIME = Duration.ofMinutes(10);

    private RunMarks() {}

    /**
     * @param untilNext the time until the next due time
     * @return {@code false} if the run was marked already
     */
    static boolean mark(JobSpec job, Due due, Duration untilNext) {
        JobSchedule schedule = job.schedule();
        String name = "job-run:%s:%s"
                .formatted(
                        UUID.nameUUIDFromBytes(job.endNote().getBytes(StandardCharsets.UTF_8)),
                        schedule.isCron() ? due.time() : schedule.interval());
        Duration time = schedule.isCron() ? untilNext.plus(BACKLOG_TIME) : mostOfPeriod(schedule, due);
        LockRequest mark = LockRequest.of(name)
                .maxHoldTime(LockRequest.MAX_DURATION)
                .minHoldTime(Collections.min(List.of(time, LockRequest.MAX_DURATION)));
        Optional<Lease> free = CallOptions.JOB.applyTo(() -> job.engine().tryAcquire(mark));
        free.ifPresent(Lease::release);
        return free.isPresent();
    }

    /** After a late firing, the timer of a fixed rate fires again in less than a period. */
    private static Duration mostOfPeriod(JobSchedule schedule, Due due) {
        Duration untilTimer = due.isByTimer() ? due.untilNext() : null;
        Duration late = untilTimer == null ? Duration.ZERO : schedule.interval().minus(untilTimer);
        Duration time = SkipPolicy.mostOfInterval(schedule).minus(late);
        return time.isNegative() ? Duration.ZERO : time;
    }
}
