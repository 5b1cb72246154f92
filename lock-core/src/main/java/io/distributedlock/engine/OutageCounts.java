package io.distributedlock.engine;

import io.distributedlock.internal.Durations;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** What the {@link OutageLog} reports about one outage, and when it last did. */
final class OutageCounts {

    private static final Duration LOG_INTERVAL = Duration.ofSeconds(30);

    private long failedCalls;
    private long unlockedCalls;
    private long failedReleases;
    private @Nullable Long lastLogged;

    synchronized void countFailedCall() {
        failedCalls++;
    }

    /** @return whether the caller has to log the outage */
    synchronized boolean startLine(long now) {
        boolean due = lastLogged == null || now - lastLogged >= LOG_INTERVAL.toNanos();
        lastLogged = due ? Long.valueOf(now) : lastLogged;
        return due;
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

    /** Describes the duration and the effects, for log messages. */
    synchronized String summary(Duration duration) {
        return "after %s. Calls that did not get their lock: %s%s%s"
                .formatted(
                        Durations.approximately(duration),
                        failedCalls,
                        unlockedCalls == 0 ? "" : ", of which %s ran without it".formatted(unlockedCalls),
                        failedReleases == 0 ? "" : ". Failed releases: " + failedReleases);
    }
}
