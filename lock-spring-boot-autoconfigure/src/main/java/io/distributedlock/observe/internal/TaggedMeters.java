package io.distributedlock.observe.internal;

import io.distributedlock.LossReason;
import io.distributedlock.ReleaseOutcome;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter.MeterProvider;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;

/** Timers and counters with the tag {@code lock.name}. The registry creates each with its first event. */
final class TaggedMeters {

    private static final String NAME = "lock.name";
    private static final String OUTCOME = "outcome";

    private final MeterProvider<Timer> acquire;
    private final MeterProvider<Timer> hold;
    private final MeterProvider<Counter> renewals;
    private final MeterProvider<Counter> releases;
    private final MeterProvider<Counter> lost;
    private final MeterProvider<Counter> bypassed;
    private final MeterProvider<Counter> standby;

    TaggedMeters(MeterRegistry registry) {
        acquire = Timer.builder("lock.acquire")
                .description("Time until a lock was acquired or not")
                .withRegistry(registry);
        hold = Timer.builder("lock.hold")
                .description("Time from the grant of a lock to its release")
                .withRegistry(registry);
        renewals = Counter.builder("lock.renewals")
                .description("Renewals of leases")
                .withRegistry(registry);
        releases = Counter.builder("lock.releases")
                .description("Leases that their holder released")
                .withRegistry(registry);
        lost = Counter.builder("lock.lost")
                .description("Leases that ended before their holder released them")
                .withRegistry(registry);
        bypassed = Counter.builder("lock.bypassed")
                .description("Calls without the lock, because its condition was false or the store was unavailable")
                .withRegistry(registry);
        standby = Counter.builder("lock.standby")
                .description("Grants that a job or a candidate for leadership has waited for")
                .withRegistry(registry);
    }

    Timer acquire(String name, String outcome) {
        return acquire.withTags(NAME, name, OUTCOME, outcome);
    }

    Timer hold(String name) {
        return hold.withTag(NAME, name);
    }

    Counter renewals(String name, String outcome) {
        return renewals.withTags(NAME, name, OUTCOME, outcome);
    }

    Counter releases(String name, ReleaseOutcome outcome) {
        return releases.withTags(NAME, name, OUTCOME, Outcomes.of(outcome));
    }

    Counter lost(String name, LossReason reason) {
        return lost.withTags(NAME, name, "reason", Outcomes.of(reason));
    }

    Counter lostAfterCommit(String name) {
        return lost.withTags(NAME, name, "reason", "after-commit");
    }

    Counter bypassed(String name) {
        return bypassed.withTag(NAME, name);
    }

    Counter standby(String name) {
        return standby.withTag(NAME, name);
    }
}
