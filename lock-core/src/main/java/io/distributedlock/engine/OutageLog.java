package io.distributedlock.engine;

import io.distributedlock.internal.Durations;
import io.distributedlock.spi.LockBackend;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs an outage in a few lines: when a call first fails or waits for long, its counts every 30 s, and its end. */
record OutageLog(LockBackend backend, Outages outages, LockExceptions failures, EngineClock clock) {

    private static final Logger log = LoggerFactory.getLogger(OutageLog.class);

    /** A quick restart of the store is not logged, unless a call fails. */
    private static final Duration LONG_OUTAGE = Duration.ofSeconds(10);

    /** Called when a call ends with a {@code LockBackendException}. */
    void callFailed(String name) {
        Outage outage = outages.confirmed(name);
        if (outage != null) {
            outage.counts.countFailedCall();
            warnIfDue(name, outage);
        }
    }

    /**
     * Called periodically for a call that keeps waiting, as {@code lock()} does. Its own wait counts too, because a
     * queued call notices an outage late. Jobs and elections always wait for long.
     */
    void callWaits(Waiter waiter) {
        Outage outage = outages.confirmed(waiter.name());
        long now = clock.nanos();
        boolean hasWaited =
                !waiter.request().isJobOrElection() && waiter.waited(now).compareTo(LONG_OUTAGE) >= 0;
        if (outage != null && (hasWaited || outage.duration(now).compareTo(LONG_OUTAGE) >= 0)) {
            warnIfDue(waiter.name(), outage);
        }
    }

    private void warnIfDue(String name, Outage outage) {
        boolean isFirst = !outage.counts.isLogged();
        long now = clock.nanos();
        if (!outage.counts.startLine(now)) {
            return;
        }
        String store = describe(outages.shardOf(name));
        String reason = failures.reason(outage.cause());
        if (isFirst) {
            log.warn(
                    "{} has been failing for {}; calls get no locks until it recovers: {}",
                    store,
                    Durations.approximately(outage.duration(now)),
                    reason);
        } else {
            log.warn(
                    "{} is still failing {}. Last cause: {}",
                    store,
                    outage.counts.summary(outage.duration(now)),
                    reason);
        }
    }

    /** Called when a method runs without its lock. The outage counts it, unless it has just ended. */
    void ranWithoutLock(String name) {
        Outage outage = outages.confirmed(name);
        if (outage != null && outage.counts.isLogged()) {
            outage.counts.countUnlockedCall();
        } else {
            log.warn("A method runs without lock '{}', because {} was unavailable", name, backend.description());
        }
    }

    /** @return whether the lines of an outage count this failed release, so that it needs no line of its own */
    boolean countsFailedRelease(String name) {
        Outage outage = outages.confirmed(name);
        if (outage == null || !outage.counts.isLogged()) {
            return false;
        }
        outage.counts.countFailedRelease();
        return true;
    }

    void recovered(String shard, Outage outage) {
        if (outage.counts.isLogged()) {
            log.info("{} has recovered {}", describe(shard), outage.counts.summary(outage.duration(clock.nanos())));
        }
    }

    private String describe(String shard) {
        return shard.isEmpty() ? backend.description() : "%s (%s)".formatted(backend.description(), shard);
    }
}
