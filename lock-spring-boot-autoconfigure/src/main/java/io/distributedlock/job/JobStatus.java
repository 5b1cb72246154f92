package io.distributedlock.job;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The status of a scheduled job, as recorded in the lock store.
 *
 * @param method the job's method
 * @param lock the name of the job's lock
 * @param schedule when the job is due
 * @param lastRun the last run on any instance; {@code null} if the job never ran, or after an error
 * @param nextDue the next due time; {@code null} if unknown, as before the first run at a fixed rate
 * @param underWay whether an instance holds the lock for a new run
 * @param overdue whether a run is missing or failed and none is in progress, or a run is taking too long
 * @param error why the status could not be read; {@code null} if it could
 */
public record JobStatus(
        String method,
        String lock,
        String schedule,
        @Nullable JobRecord lastRun,
        @Nullable Instant nextDue,
        boolean underWay,
        boolean overdue,
        @Nullable String error) {}
