package io.distributedlock.internal.job;

import io.distributedlock.LockMode;
import io.distributedlock.Printable;
import io.distributedlock.aop.declaration.LockedMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns about jobs with the same lock name. A job that finds its lock taken assumes that its own work is being done.
 */
final class SharedLockWarning {

    private static final Logger log = LoggerFactory.getLogger(SharedLockWarning.class);

    private record Lock(String manager, String name) {}

    /** @param givesUp whether a run is lost if the lock is taken */
    private record Job(String name, boolean isExclusive, boolean givesUp) {}

    private final Map<Lock, List<Job>> jobs = new HashMap<>();

    /** Ignores names with an expression, because evaluating it would call the application's code. */
    void check(String bean, LockedMethod locked) {
        if (locked.templates().stream().anyMatch(template -> template.contains("#{"))) {
            return;
        }
        locked.commonLock().ifPresent(lock -> {
            boolean givesUp =
                    !locked.takesOver() && (locked.skipsOnContention() || Duration.ZERO.equals(lock.waitTime()));
            add(
                    new Lock(locked.manager(), lock.name()),
                    new Job(
                            "%s of bean '%s'".formatted(locked, bean),
                            lock.mode() == LockMode.EXCLUSIVE || lock.permits() == 1,
                            givesUp));
        });
    }

    private synchronized void add(Lock lock, Job job) {
        List<Job> others = jobs.computeIfAbsent(lock, key -> new ArrayList<>());
        if (others.contains(job)) {
            return;
        }
        others.stream()
                .filter(other -> (other.isExclusive || job.isExclusive) && (other.givesUp || job.givesUp))
                .findFirst()
                .ifPresent(other -> log.warn(
                        "The jobs {} and {} have the same lock '{}',"
                                + " so a run of one can be skipped while the other holds it. Give each its own name."
                                + " If they must not overlap, use @ScheduledLock(takeOver = true) on both:"
                                + " the second then waits",
                        other.name,
                        job.name,
                        Printable.of(lock.name)));
        others.add(job);
    }
}
