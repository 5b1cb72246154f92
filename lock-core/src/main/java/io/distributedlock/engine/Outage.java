package io.distributedlock.engine;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A suspected outage of one shard, which a failed probe confirms. All times are those of the monotonic clock. */
final class Outage {

    private static final Duration VALIDITY = Duration.ofSeconds(10);

    final OutageCounts counts = new OutageCounts();

    /** Completes with {@code true} when a probe has failed, and with {@code false} if the store replies first. */
    final CompletableFuture<Boolean> verdict = new CompletableFuture<>();

    /**
     * A lock whose request has failed since the end. The next failure may be seconds away, so this one must not be
     * forgotten.
     */
    volatile @Nullable String suspectedAgain;

    private final long since;
    private final Set<Waiter> waiting = new LinkedHashSet<>();
    private volatile @Nullable OutageProbe failed;
    private volatile boolean ended;
    private volatile long renewed;
    private volatile long confirmed;

    Outage(long since, long now) {
        this.since = since;
        this.renewed = now;
    }

    /** A suspicion is renewed by each tick of its probe, and a verdict only by another probe. */
    void renew(long now) {
        renewed = now;
    }

    /** Whether it no longer proves anything: the JVM was paused, or an error has ended the probes. */
    boolean isExpired(long now) {
        return now - renewed > VALIDITY.toNanos();
    }

    void confirm(OutageProbe probe, long now) {
        renew(now);
        if (failed == null) {
            confirmed = now;
        }
        failed = probe;
        verdict.complete(true);
    }

    /** Whether this confirmed outage was already known at that time. */
    boolean wasKnownAt(long time) {
        return time - confirmed >= 0;
    }

    /** @return whether this call ended it */
    synchronized boolean end() {
        boolean first = !ended;
        ended = true;
        return first;
    }

    boolean hasEnded() {
        return ended;
    }

    boolean isConfirmed() {
        return failed != null && !ended;
    }

    /** Whether the store is down, as opposed to rejecting requests. */
    boolean isUnavailable() {
        OutageProbe probe = failed;
        return probe != null && !probe.isRejected();
    }

    /** {@code null} if the store did not reply. */
    @Nullable
    Throwable cause() {
        OutageProbe probe = failed;
        return probe == null ? null : probe.failure();
    }

    Duration duration(long now) {
        return Duration.ofNanos(Math.max(0, now - since));
    }

    /**
     * Whether a caller may wait: because the outage is shorter than its wait time, or as one of the few that still do.
     */
    synchronized boolean admits(Waiter waiter, int limit, long now) {
        if (duration(now).compareTo(waiter.request().askedWaitTime()) <= 0 || waiting.contains(waiter)) {
            return true;
        }
        waiting.removeIf(Waiter::isSettled);
        return waiting.size() < limit && waiting.add(waiter);
    }
}
