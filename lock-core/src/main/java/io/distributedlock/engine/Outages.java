package io.distributedlock.engine;

import io.distributedlock.LockBackendException;
import io.distributedlock.internal.Durations;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.support.Alarms;
import io.distributedlock.spi.support.Causes;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks and logs the outages of the store (ADR 0041). Only claims count: a store that is full or read-only may still
 * renew or inspect locks.
 */
final class Outages {

    private static final Logger log = LoggerFactory.getLogger("io.distributedlock");

    private static final String WHOLE_STORE = "";
    private static final Duration TICK = Duration.ofMillis(250);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(30);

    /** Failures between successes are not logged as outages. Every call retries for longer than this. */
    private static final Duration SHORTEST_LOGGED = Duration.ofSeconds(2);

    private final Map<String, Outage> byShard = new ConcurrentHashMap<>();
    private final AtomicBoolean ticking = new AtomicBoolean();
    private final LockBackend backend;
    private final Failures failures;
    private final Alarms alarms;
    private final EngineClock clock;
    private final Runnable onTick;
    private volatile long lastRecovery;

    /** @param onTick runs periodically while claims fail */
    Outages(LockBackend backend, Failures failures, Alarms alarms, EngineClock clock, Runnable onTick) {
        this.backend = backend;
        this.failures = failures;
        this.alarms = alarms;
        this.clock = clock;
        this.onTick = onTick;
        this.lastRecovery = clock.nanos();
    }

    /** Returns the outage of a lock's shard, if any. */
    @Nullable
    Outage of(String name) {
        return byShard.isEmpty() ? null : byShard.get(shardOf(name));
    }

    private String shardOf(String name) {
        return Objects.requireNonNullElse(backend.shardOf(name), WHOLE_STORE); // null in a mock
    }

    /** Called when the store has granted a claim, or reported that others hold the lock. */
    void succeeded(String name) {
        if (!byShard.isEmpty()) {
            recovered(name, clock.nanos());
        }
    }

    /**
     * Called when a wait ends that a lookup explains. That can be seconds after the lookup, so the store may be failing again.
     *
     * @param sent when the lookup was sent, on the monotonic clock
     */
    void lookupSucceeded(String name, long sent) {
        Outage outage = of(name);
        if (outage != null && sent - outage.lastFailure() >= 0) {
            recovered(name, sent);
        }
    }

    private void recovered(String name, long at) {
        end(shardOf(name), at);
        end(WHOLE_STORE, at);
    }

    private void end(String shard, long at) {
        Outage ended = byShard.remove(shard);
        if (ended != null) {
            lastRecovery = at;
            if (ended.isLogged()) {
                log.info("{} has recovered {}", describe(shard), ended.summary(at));
            }
        }
    }

    /**
     * Called when an attempt of a claim has failed.
     *
     * @param failure {@code null} if the store did not reply
     * @param sent when the attempt began, on the monotonic clock
     */
    void failed(String name, @Nullable Throwable failure, long sent) {
        if (sent - lastRecovery < 0) {
            return; // a request from the previous outage
        }
        long now = clock.nanos();
        long silent = Math.min(now - sent, StartupCheck.REPLY_TIME.toNanos());
        Throwable cause = failure == null ? null : Causes.unwrap(failure);
        byShard.computeIfAbsent(shardOf(name), shard -> new Outage(now - silent, now))
                .failed(cause, cause != null && !backend.isOutage(cause), now);
        tickLater();
    }

    private void tickLater() {
        if (ticking.compareAndSet(false, true)) {
            try {
                alarms.set(TICK.toNanos(), this::tick);
            } catch (RejectedExecutionException shutDown) {
                // The shutdown also ends all waits.
            }
        }
    }

    private void tick() {
        ticking.set(false);
        long now = clock.nanos();
        byShard.values().removeIf(outage -> outage.isStale(now) && !outage.isLogged());
        if (byShard.values().stream().anyMatch(outage -> !outage.isStale(now))) {
            tickLater();
            onTick.run();
        }
    }

    /**
     * Creates the exception for a caller whose time has elapsed.
     *
     * @param failure the last failure of its claim; {@code null} if the store did not reply
     */
    LockBackendException timedOut(Waiter waiter, @Nullable Throwable failure) {
        String name = waiter.name();
        long now = clock.nanos();
        if (failure == null) {
            failed(name, null, waiter.since());
        }
        Outage outage = of(name);
        boolean isOutage = (outage == null || !outage.isRejection(now))
                && (failure == null || backend.isOutage(Causes.unwrap(failure)));
        return failure == null
                ? failures.notAnswered(name, "acquire", waiter.waited(now), isOutage)
                : failures.failed(name, "acquire", failure, isOutage);
    }

    /** Called when a call ends with a {@link LockBackendException}. */
    void callFailed(String name) {
        Outage outage = of(name);
        if (outage == null) {
            return;
        }
        outage.countFailedCall();
        long now = clock.nanos();
        if (outage.duration(now).compareTo(SHORTEST_LOGGED) >= 0 && outage.startLog(now)) {
            log.warn(
                    "{} has been failing for {}; calls get no locks until it recovers: {}",
                    describe(shardOf(name)),
                    Durations.approximately(outage.duration(now)),
                    failures.reason(outage.cause()));
        } else if (outage.continueLog(LOG_INTERVAL, now)) {
            log.warn(
                    "{} is still failing {}. Last cause: {}",
                    describe(shardOf(name)),
                    outage.summary(now),
                    failures.reason(outage.cause()));
        }
    }

    /** Called when a method runs without its lock because of an outage. Logs that, unless the outage's lines count it. */
    void ranWithoutLock(String name) {
        Outage outage = of(name);
        if (outage != null) {
            outage.countUnlockedCall();
        }
        if (outage == null || !outage.isLogged()) {
            log.warn("A method runs without lock '{}', because {} was unavailable", name, backend.description());
        }
    }

    /** @return whether the lines of an outage count this failed release, so that it needs no line of its own */
    boolean countsFailedRelease(String name) {
        Outage outage = of(name);
        if (outage == null || !outage.isLogged()) {
            return false;
        }
        outage.countFailedRelease();
        return true;
    }

    private String describe(String shard) {
        return shard.isEmpty() ? backend.description() : "%s (%s)".formatted(backend.description(), shard);
    }
}
