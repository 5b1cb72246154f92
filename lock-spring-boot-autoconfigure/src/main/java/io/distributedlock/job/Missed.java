package io.distributedlock.job;

import java.time.Instant;

/**
 * A range of due times for which no instance ran the job, although a later due time has been handled.
 *
 * @param from the first missed due time
 * @param to the last missed due time
 */
public record Missed(Instant from, Instant to) {}
