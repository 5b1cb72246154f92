package io.distributedlock.engine;

import io.distributedlock.internal.lease.EngineDiagnostics;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The diagnostics of one engine. */
record Diagnostics(Outages outages, JobsAndElections jobs, Watchdog watchdog, EngineClock clock)
        implements EngineDiagnostics {

    @Override
    public void addJobOrElection(String template) {
        jobs.add(template);
    }

    @Override
    public boolean isJobOrElection(@Nullable String template) {
        return jobs.contains(template);
    }

    @Override
    public void ranWithoutLock(String name) {
        outages.ranWithoutLock(name);
    }

    @Override
    public Duration longestHold() {
        ClockReading now = clock.now();
        return watchdog.all().stream()
                .filter(lease -> !jobs.contains(lease.request().asked().template()))
                .map(lease -> lease.heldFor(now))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    @Override
    public List<Thread> threadsHolding(String name) {
        return watchdog.all().stream()
                .filter(lease -> lease.name().equals(name))
                .sorted(Comparator.comparingLong(ActiveLease::token))
                .<Thread>flatMap(lease -> Stream.ofNullable(lease.thread()))
                .distinct()
                .toList();
    }
}
