package io.distributedlock.internal.job;

import io.distributedlock.Lease;
import io.distributedlock.internal.Backoff;
import io.distributedlock.internal.job.JobRecords.StoreUnavailable;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The due times of a job for which this instance stands by, oldest first. One thread owns it at a time. */
final class PendingDueTimes {

    private static final Logger log = LoggerFactory.getLogger(PendingDueTimes.class);

    /** Beyond this many due times, the oldest is dropped. */
    private static final int MAX_SIZE = 100;

    private static final Backoff FIRST_WAIT = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(16));

    private final JobSpec job;
    private final NavigableSet<Due> times = new TreeSet<>(Comparator.comparing(Due::time));

    /** Grows each time that the scheduler's thread waits in vain for the lock of the oldest due time. */
    private Backoff wait = FIRST_WAIT;

    /** The token of the latest crashed attempt for whose other locks this instance has waited. */
    private long awaitedAttempt;

    PendingDueTimes(JobSpec job, Collection<Due> due) {
        this.job = job;
        times.addAll(due);
    }

    JobSpec job() {
        return job;
    }

    boolean isEmpty() {
        return times.isEmpty();
    }

    Due first() {
        return times.first();
    }

    void addAll(PendingDueTimes other) {
        // A due time whose run has ended replaces the same one that is waiting to run.
        other.times.stream().filter(due -> due.unrecorded() != null).forEach(times::remove);
        times.addAll(other.times);
        wait = other.waitTime().compareTo(waitTime()) > 0 ? other.wait : wait;
        awaitedAttempt = Math.max(awaitedAttempt, other.awaitedAttempt);
        if (!job.takesOver()) {
            times.headSet(times.last()).clear();
        }
        while (times.size() > MAX_SIZE) {
            log.warn("{} has been waiting for its lock since {}; that run is dropped", job.method(), first().time());
            times.pollFirst();
        }
    }

    Due removeFirst() {
        wait = FIRST_WAIT;
        return Objects.requireNonNull(times.pollFirst());
    }

    /**
     * Removes the due times that the last-run record covers.
     *
     * @throws StoreUnavailable if the store does not reply
     */
    void removeSettled(LocalJob local, Lease lease) {
        JobState state = JobRecords.readEnd(job, lease, local.now());
        Instant passed = job.schedule().passed(local.now());
        if (!job.takesOver() && job.schedule().isCron() && passed.isAfter(first().time())) {
            times.clear(); // only the latest due time is made up for, also if this instance has not fired for it
            times.add(Due.at(passed));
        }
        Due oldest = first();
        times.removeIf(due -> SkipPolicy.skips(job, local, state, due, true, false));
        // Other instances settle a newer due time in each period, which must not shorten the wait for an older one.
        if (!times.contains(oldest)) {
            wait = FIRST_WAIT;
        }
    }

    /**
     * Writes the record of the oldest run that has ended without one, and removes its due time. It is removed even if
     * the write fails again, so that it cannot block the others.
     *
     * @return {@code false} if there is no such run
     * @throws StoreUnavailable if the current records cannot be read
     */
    boolean recordEndedRun(LocalJob local, Lease lease, JobTimer timer) {
        for (Due due : times) {
            Due.End end = due.unrecorded();
            if (end != null) {
                JobState state = JobRecords.read(job, lease, local.now());
                JobRecords.end(job, lease, state, end.outcome(), due.time(), end.began(), end.ended(), timer);
                return times.remove(due);
            }
        }
        return false;
    }

    boolean hasAwaited(long attempt) {
        return awaitedAttempt == attempt;
    }

    void awaited(long attempt) {
        awaitedAttempt = attempt;
    }

    /** Records that the scheduler's thread has timed out waiting for the lock. */
    void contended() {
        wait = wait.next();
    }

    boolean wasContended() {
        return !wait.equals(FIRST_WAIT);
    }

    /**
     * How long the scheduler's thread waits for the lock. It doubles with each timeout, or standby instances on a slow
     * store could keep the lock from each other forever, just by reading the record.
     */
    Duration waitTime() {
        return wait.delay();
    }
}
