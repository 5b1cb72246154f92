package io.distributedlock.engine;

import io.distributedlock.internal.Durations;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The time from a failed claim to the next successful one, on one shard. All times are those of the monotonic clock. */
final class Outage {

    /** After this time without a failure, nothing is known about the store: it may have recovered unnoticed. */
    private static final long STALE_NANOS = Duration.ofSeconds(10).toNanos();

    /** Clients sometimes report a rejected login as a broken connection, so a rejection also decides about its retries. */
    private static final long REJECTION_NANOS = Duration.ofSeconds(5).toNanos();

    /** A burst of calls right after a recovery is not refused before the first of them can have succeeded. */
    private static final long PROBE_NANOS = Duration.ofMillis(250).toNanos();

    private final long since;
    private final Set<Waiter> waiting = new LinkedHashSet<>();
    private long failingSince;
    private long lastFailure;
    private @Nullable Long lastRejection;
    private @Nullable Throwable cause;
    private long failedCalls;
    private long unlockedCalls;
    private long failedReleases;
    private @Nullable Long lastLogged;
    private long callsLogged;

    /** @param since when the request that has failed now was sent */
    Outage(long since, long now) {
        this.since = since;
        this.failingSince = now;
        this.lastFailure = now;
    }

    /** @param failure {@code null} if the store did not reply */
    synchronized void failed(@Nullable Throwable failure, boolean isRejection, long now) {
        if (isStale(now)) {
            failingSince = now;
        }
        lastFailure = now;
        if (isRejection || (failure != null && !isRejection(now))) {
            cause = failure;
        }
        if (isRejection) {
            lastRejection = now;
        }
    }

    synchronized long lastFailure() {
        return lastFailure;
    }

    synchronized boolean isStale(long now) {
        return now - lastFailure > STALE_NANOS;
    }

    /** Whether the store is reachable, and rejects requests. */
    synchronized boolean isRejection(long now) {
        return lastRejection != null && now - lastRejection < REJECTION_NANOS;
    }

    synchronized @Nullable Throwable cause() {
        return cause;
    }

    Duration duration(long now) {
        return Duration.ofNanos(Math.max(0, now - since));
    }

    /** Whether a caller may wait: because the outage is shorter than its wait time, or as one of the few that still do. */
    synchronized boolean admits(Waiter waiter, int limit, long now) {
        long waitNanos = Math.max(waiter.request().askedWaitTime().toNanos(), StartupCheck.REPLY_TIME.toNanos());
        if (isStale(now) || now - failingSince <= waitNanos || waiting.contains(waiter)) {
            return true;
        }
        waiting.removeIf(Waiter::isSettled);
        if (waiting.size() < limit) {
            return waiting.add(waiter);
        }
        return waiting.stream().allMatch(probe -> now - probe.since() < PROBE_NANOS);
    }

    synchronized void countFailedCall() {
        failedCalls++;
    }

    synchronized void countUnlockedCall() {
        unlockedCalls++;
    }

    synchronized void countFailedRelease() {
        failedReleases++;
    }

    synchronized boolean isLogged() {
        return lastLogged != null;
    }

    /** @return whether the caller has to log the start */
    synchronized boolean startLog(long now) {
        boolean first = lastLogged == null;
        if (first) {
            lastLogged = now;
            callsLogged = failedCalls;
        }
        return first;
    }

    /** @return whether the caller has to log the counts */
    synchronized boolean continueLog(Duration interval, long now) {
        boolean due = lastLogged != null && now - lastLogged >= interval.toNanos() && failedCalls > callsLogged;
        if (due) {
            lastLogged = now;
            callsLogged = failedCalls;
        }
        return due;
    }

    /** Describes the duration and the effects, for log messages. */
    synchronized String summary(long now) {
        return "after %s. Calls that did not get their lock: %d%s%s"
                .formatted(
                        Durations.approximately(duration(now)),
                        failedCalls,
                        unlockedCalls == 0 ? "" : ", of which %d ran without it".formatted(unlockedCalls),
                        failedReleases == 0 ? "" : ". Failed releases: " + failedReleases);
    }
}
