package io.distributedlock.job;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * How a scheduled job is, as the store of its lock knows it.
 *
 * @param method which one
 * @param lock its lock
 * @param schedule when it is due
 * @param lastRun on any instance; {@code null} if it never ran, or after an error
 * @param nextDue {@code null} if it is not known, as before the first run at a fixed rate
 * @param underWay whether an instance has the lock for a further run
 * @param overdue whether a run is missing or failed and none is under way, or a run takes too long
 * @param error why the store does not know; {@code null} if it does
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
