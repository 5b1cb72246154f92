package io.distributedlock.engine;

import io.distributedlock.internal.lease.EngineDiagnostics;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/** The diagnostics of one engine. */
record Diagnostics(Outages outages, Watchdog watchdog, EngineClock clock) implements EngineDiagnostics {

    @Override
    public void ranWithoutLock(String name) {
        outages.log.ranWithoutLock(name);
    }

    @Override
    public Duration longestHold() {
        ClockReading now = clock.now();
        return watchdog.all().stream()
                .filter(lease -> !lease.request().isJobOrElection())
                .map(lease -> lease.heldFor(now))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    @Override
    public List<Thread> threadsHolding(String name) {
        return watchdog.all().stream()
                .filter(lease -> lease.name().equals(name))
                .sorted(Comparator.comparingLong(ActiveLease::token))
                .flatMap(lease -> lease.threads().stream())
                .distinct()
                .toList();
    }
}
