package io.distributedlock.internal.job;

import io.distributedlock.LockBackendException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Fires a periodic job once more when its shared period ends, if the instance's timer has fired too soon. The timer's
 * next firing may come almost a period too late, as after a deployment.
 */
final class PeriodEnds {

    private static final Logger log = LoggerFactory.getLogger(PeriodEnds.class);

    /** Lets the timer of the instance that did the last run fire first. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    /** A shorter period cannot be missed by much, and the requests of its skipped firings add up. */
    private static final Duration FREQUENT_BELOW = Duration.ofSeconds(10);

    private final Executor background;
    private final BooleanSupplier isStopping;
    private final JobTimer timer;

    /** By the job's note. A timer cannot be cancelled, so it refers to the application only through these. */
    private final Map<String, AtomicReference<@Nullable Runnable>> planned = new ConcurrentHashMap<>();

    /** The notes of the frequent jobs whose records have made this instance skip its last firing. */
    private final Set<String> tooSoon = ConcurrentHashMap.newKeySet();

    PeriodEnds(Executor background, BooleanSupplier isStopping, JobTimer timer) {
        this.background = background;
        this.isStopping = isStopping;
        this.timer = timer;
    }

    /** For a firing that has found the lock taken, and so has not read the records. */
    void lookUpAndPlan(JobSpec job, LocalJob local, Due due) {
        if (due.isByTimer() && job.runsOnce() && !isFrequent(job)) {
            try {
                plan(job, local, due, JobState.read(job, 0, local.now()));
            } catch (LockBackendException | UnsupportedOperationException | IllegalStateException e) {
                log.debug("The last run of {} is not known: {}", job.method(), e.getMessage());
            }
        }
    }

    /** For a firing that has got the lock, and is skipped. */
    void skipped(JobSpec job, LocalJob local, Due due, JobState state) {
        if (due.isByTimer() && !job.takesOver() && isFrequent(job)) {
            tooSoon.add(job.endNote());
        }
        plan(job, local, due, state);
    }

    /** A timer that was too soon usually stays so. Without the lock, confirming that takes one request, not four. */
    boolean skipsAgain(JobSpec job, LocalJob local, Due due) {
        if (!due.isByTimer() || !tooSoon.remove(job.endNote())) {
            return false;
        }
        try {
            JobState state = JobState.readEnd(job, 0, local.now());
            if (SkipPolicy.skips(job, local, state, due, false, false)) {
                skipped(job, local, due, state);
                return true;
            }
        } catch (LockBackendException | IllegalStateException e) {
            log.debug("The last run of {} is not known: {}", job.method(), e.getMessage());
        }
        return false;
    }

    private void plan(JobSpec job, LocalJob local, Due due, JobState state) {
        Instant start = SkipPolicy.periodStart(job, state);
        if (!due.isByTimer() || start == null || !start.plus(GRACE).isBefore(due.time())) {
            return;
        }
        Instant end =
                start.plus(job.schedule().interval()).plus(SkipPolicy.isOwn(job, state, local) ? Duration.ZERO : GRACE);
        Duration delay = Duration.between(local.now(), end);
        if (delay.isNegative() || delay.compareTo(job.schedule().interval()) > 0) {
            return; // the run is longer than its period, or the timer comes first
        }
        AtomicReference<@Nullable Runnable> firing = new AtomicReference<>(() -> {
            if (!isStopping.getAsBoolean()) {
                background.execute(() -> local.submit(() -> local.fire(Due.at(end))));
            }
        });
        AtomicReference<@Nullable Runnable> earlier = planned.put(job.endNote(), firing);
        if (earlier != null) {
            earlier.set(null);
        }
        log.atLevel(earlier == null ? Level.INFO : Level.DEBUG)
                .log("Skipped {}: it has run in this period, and is due again at {}", job.method(), end);
        timer.delayed(delay, Runnable::run).execute(() -> {
            Runnable task = firing.getAndSet(null);
            if (task != null) {
                task.run();
            }
        });
    }

    private static boolean isFrequent(JobSpec job) {
        return job.schedule().interval().compareTo(FREQUENT_BELOW) < 0;
    }

    void close() {
        for (AtomicReference<@Nullable Runnable> firing : planned.values()) {
            firing.set(null);
        }
    }
}
