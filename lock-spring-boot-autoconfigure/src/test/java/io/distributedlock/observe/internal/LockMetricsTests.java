package io.distributedlock.observe.internal;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.distributedlock.Lease;
import io.distributedlock.LeaseInfo;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockInterruptedException;
import io.distributedlock.LockManager;
import io.distributedlock.LockMode;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseMode;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.internal.lease.CallOptions;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.testkit.FaultyLockBackend;
import io.distributedlock.testkit.FaultyLockBackend.Fault;
import io.distributedlock.testkit.FaultyLockBackend.Operation;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LockMetricsTests {

    private static final String ORDER = "order:#{#id}";

    /**
     * A lease is renewed after a third of this time. Tests that wait for that in real time are tagged {@code timing}.
     */
    private static final Duration LEASE_TIME = Duration.ofSeconds(8);

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final FaultyLockBackend backend = new FaultyLockBackend(new InMemoryLockBackend());
    private LockMetrics metrics;
    private LockEngine engine;

    @BeforeEach
    void listen() {
        metrics = new LockMetrics(() -> registry, () -> Stream.<LockManager>of(engine), _ -> false);
        engine = LockEngine.builder(backend)
                .listener(metrics)
                .shutdownTimeout(ZERO)
                .build();
        metrics.bindTo(registry);
    }

    @AfterEach
    void close() {
        engine.close();
        backend.close();
    }

    @Test
    void oldestLeaseIsMeasuredUnlessItIsALeaders() {

        TimeGauge oldest = registry.get("lock.held.oldest").timeGauge();
        try (Lease _ = CallOptions.ELECTION.applyTo(
                () -> engine.acquire(LockRequest.of("leader:import").template("leader:import")))) {
            try (Lease _ = engine.acquire(order(1))) {
                await().until(() -> oldest.value() > 0);
            }

            assertThat(oldest.value()).isZero();
        }
    }

    @Test
    void onlyTheWaitsOfJobsAndCandidatesCountAsStandby() {
        try (Lease _ = CallOptions.JOB.applyTo(
                        () -> engine.acquire(LockRequest.of("import").template("import")));
                Lease _ = engine.acquire(order(1))) {
            engine.held().forEach(held -> metrics.acquired(held, Duration.ofSeconds(5)));
        }

        assertThat(registry.get("lock.standby").counters())
                .extracting(counter -> counter.getId().getTag("lock.name"))
                .containsExactly("import");
    }

    @Test
    void metersHaveTheTemplateAndNotTheLockName() {
        engine.acquire(order(1)).close();
        engine.acquire(order(2)).close();

        assertThat(acquired(ORDER)).isEqualTo(2);
        assertThat(registry.getMeters())
                .flatExtracting(meter -> meter.getId().getTags())
                .extracting(tag -> tag.getValue())
                .doesNotContain("order:1", "order:2");
    }

    @Test
    void lockHasOnlyTheMetersOfItsEvents() {
        engine.acquire(order(1)).close();

        assertThat(registry.getMeters())
                .extracting(Meter::getId)
                .filteredOn(id -> ORDER.equals(id.getTag("lock.name")))
                .extracting(Meter.Id::getName, id -> id.getTag("outcome"))
                .containsExactlyInAnyOrder(
                        tuple("lock.acquire", "acquired"),
                        tuple("lock.hold", null),
                        tuple("lock.releases", "released"));
    }

    @Test
    @Tag("timing")
    void pipelinedReleasesAreCountedByTheirOutcome() {
        try (LockEngine pipelining = LockEngine.builder(backend)
                .listener(metrics)
                .release(ReleaseMode.PIPELINED)
                .shutdownTimeout(ZERO)
                .build()) {
            Lease replied = pipelining.acquire(order(1));
            assertThat(replied.release()).isIn(ReleaseOutcome.DEFERRED, ReleaseOutcome.RELEASED);
            await("progress")
                    .atMost(LEASE_TIME.multipliedBy(4))
                    .untilAsserted(() -> assertThat(count("lock.releases", "outcome", "released"))
                            .isEqualTo(1));

            Lease lost = pipelining.acquire(order(2).leaseTime(LEASE_TIME));
            backend.inject(Operation.RELEASE, Fault.NO_ANSWER);
            assertThat(lost.release()).isEqualTo(ReleaseOutcome.DEFERRED);
            await("progress")
                    .atMost(LEASE_TIME.multipliedBy(4))
                    .untilAsserted(() -> assertThat(count("lock.releases", "outcome", "unknown"))
                            .isEqualTo(1));
        }
    }

    @Test
    void locksWithoutATemplateShareOneTag() {
        engine.acquire(LockRequest.of("one")).close();
        engine.acquire(LockRequest.of("two")).close();

        assertThat(acquired("programmatic")).isEqualTo(2);
    }

    @Test
    void callsWithoutTheirLockAreCounted() {
        metrics.bypassed(ORDER);

        assertThat(registry.get("lock.bypassed")
                        .tag("lock.name", ORDER)
                        .counter()
                        .count())
                .isEqualTo(1);
    }

    @Test
    void takenLockCountsAsContendedAndNotAsError() {
        Lease lease = engine.acquireAsync(order(1)).join();

        assertThat(engine.tryAcquire(order(1))).isEmpty();

        assertThat(count("lock.acquire", "outcome", "contended")).isEqualTo(1);
        assertThat(count("lock.acquire", "outcome", "error")).isZero();
        lease.close();
    }

    @Test
    void failureOfTheStoreCountsAsError() {
        backend.inject(Operation.ACQUIRE, Fault.NOT_SENT);

        assertThatExceptionOfType(LockBackendException.class)
                .isThrownBy(() -> engine.acquire(order(1).waitTime(ofMillis(50))));

        assertThat(count("lock.acquire", "outcome", "error")).isEqualTo(1);
        assertThat(count("lock.acquire", "outcome", "contended")).isZero();
        assertThat(registry.get("lock.acquire").tag("outcome", "error").timer().totalTime(TimeUnit.MILLISECONDS))
                .isGreaterThanOrEqualTo(40);
    }

    @Test
    void interruptedCallerCountsAsError() {
        Thread.currentThread().interrupt();
        try {
            assertThatExceptionOfType(LockInterruptedException.class).isThrownBy(() -> engine.acquire(order(1)));
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(count("lock.acquire", "outcome", "error")).isEqualTo(1);
    }

    @Test
    void holdTimeIsMeasured() {
        LeaseInfo lease = new LeaseInfo("order:1", ORDER, "h", 1, LockMode.EXCLUSIVE, Instant.now(), ZERO, "t", false);

        metrics.released(lease, ofMillis(250), ReleaseOutcome.RELEASED);

        Timer hold = registry.get("lock.hold").tag("lock.name", ORDER).timer();
        assertThat(hold.count()).isEqualTo(1);
        assertThat(hold.totalTime(TimeUnit.MILLISECONDS)).isEqualTo(250);
    }

    @Test
    void openLeasesAreCounted() {
        Lease one = engine.acquire(order(1));
        Lease two = engine.acquire(order(2));
        assertThat(registry.get("lock.held").gauge().value()).isEqualTo(2);

        one.close();
        two.close();
        assertThat(registry.get("lock.held").gauge().value()).isZero();
    }

    @Test
    void waitingCallersAreCounted() {
        Lease held = engine.acquire(order(1));
        CompletableFuture<Lease> first = engine.acquireAsync(order(1));
        CompletableFuture<Lease> second = engine.acquireAsync(order(1));
        assertThat(registry.get("lock.waiting").gauge().value()).isEqualTo(2);

        first.cancel(true);
        second.cancel(true);
        assertThat(registry.get("lock.waiting").gauge().value()).isZero();
        held.close();
    }

    @Test
    void suspectLeasesAreCounted() {
        LockManager unsure = mock(LockManager.class);
        LeaseInfo known = new LeaseInfo("a", null, "h", 1, LockMode.EXCLUSIVE, Instant.now(), ZERO, "t", false);
        LeaseInfo suspect = new LeaseInfo("b", null, "i", 1, LockMode.EXCLUSIVE, Instant.now(), ZERO, "t", true);
        when(unsure.held()).thenReturn(List.of(known, suspect));
        MeterRegistry own = new SimpleMeterRegistry();
        new LockMetrics(() -> own, () -> Stream.of(unsure), _ -> false).bindTo(own);
        System.gc(); // only the gauges refer to the binder

        assertThat(own.get("lock.held").gauge().value()).isEqualTo(2);
        assertThat(own.get("lock.suspect").gauge().value()).isEqualTo(1);
    }

    @Test
    @Tag("timing")
    void renewalsAreCounted() {
        Lease lease = engine.acquire(order(1).leaseTime(LEASE_TIME));

        await("progress")
                .atMost(LEASE_TIME.multipliedBy(4))
                .untilAsserted(() ->
                        assertThat(count("lock.renewals", "outcome", "renewed")).isGreaterThanOrEqualTo(2));

        lease.close();
    }

    @Test
    @Tag("timing")
    void leaseTakenAwayCountsAsLostAndHeld() {
        Lease lease = engine.acquire(order(1).leaseTime(LEASE_TIME));
        backend.forceRelease("order:1").join();

        await("progress")
                .atMost(LEASE_TIME.multipliedBy(4))
                .untilAsserted(() ->
                        assertThat(count("lock.lost", "reason", "not-held")).isEqualTo(1));
        await("progress")
                .atMost(LEASE_TIME.multipliedBy(4))
                .untilAsserted(() ->
                        assertThat(count("lock.renewals", "outcome", "lost")).isEqualTo(1));
        lease.close();

        assertThat(registry.get("lock.hold").tag("lock.name", ORDER).timer().count())
                .isEqualTo(1);
        assertThat(registry.get("lock.held").gauge().value()).isZero();
    }

    @Test
    @Tag("timing")
    void failedRenewalsAreCountedUntilTheLeaseExpires() {
        Lease lease = engine.acquire(order(1).leaseTime(LEASE_TIME));
        backend.inject(Operation.RENEW, Fault.NOT_SENT);

        // If the JVM pauses during the wait, the loss reason is "paused".
        await("progress")
                .atMost(LEASE_TIME.multipliedBy(4))
                .untilAsserted(() -> assertThat(
                                count("lock.lost", "reason", "expired") + count("lock.lost", "reason", "paused"))
                        .isEqualTo(1));
        assertThat(count("lock.renewals", "outcome", "failed")).isPositive();
        assertThat(count("lock.renewals", "outcome", "lost")).isZero();
        lease.close();
    }

    @Test
    void templatesAboveTheLimitShareOneTag() {
        for (int i = 0; i < LockMetrics.MAX_NAMES + 5; i++) {
            engine.acquire(LockRequest.of("a").template("template " + i)).close();
        }

        assertThat(registry.find("lock.hold").timers()).hasSize(LockMetrics.MAX_NAMES + 1);
        assertThat(acquired("other")).isEqualTo(5);
        assertThat(acquired("template 0")).isEqualTo(1);
    }

    @Test
    void declaredNamesDoNotCountTowardsTheLimit() {
        LockMetrics declared = new LockMetrics(() -> registry, Stream::empty, name -> name.startsWith("job "));
        for (int i = 0; i < LockMetrics.MAX_NAMES + 5; i++) {
            declared.bypassed("job " + i);
        }
        declared.bypassed("in code");

        assertThat(registry.find("lock.bypassed").counters()).hasSize(LockMetrics.MAX_NAMES + 6);
    }

    private static LockRequest order(int id) {
        return LockRequest.of("order:" + id).template(ORDER);
    }

    private long acquired(String declared) {
        return registry.get("lock.acquire")
                .tag("lock.name", declared)
                .tag("outcome", "acquired")
                .timer()
                .count();
    }

    /** A meter does not exist before its first event. */
    private double count(String meter, String tag, String value) {
        return registry.find(meter).tag("lock.name", ORDER).tag(tag, value).meters().stream()
                .mapToDouble(found -> found.measure().iterator().next().getValue())
                .sum();
    }
}
