package io.distributedlock.engine;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.SwitchableBackend.Line;
import io.distributedlock.internal.lease.CallOptions;
import io.distributedlock.internal.store.Causes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A store that replies has no outage, and a call with {@code onOutage = RUN} that begins in a known one does not wait.
 */
class OutageProbeTests extends EngineFixture {

    private static final CallOptions RUN = CallOptions.ORDINARY.skippingOutage(true);

    @RegisterExtension
    final CapturedLog log = new CapturedLog();

    @AfterEach
    void recover() {
        backend.line = Line.UP;
        backend.onAcquire = _ -> {};
        backend.delay(time, ZERO);
        time.pass(ofMinutes(2));
    }

    private CompletableFuture<Lease> call(LockRequest request) {
        CompletableFuture<Lease> call = engine.acquireAsync(request);
        call.thenAccept(Lease::releaseAsync);
        return call;
    }

    private CompletableFuture<Lease> run(LockRequest request) {
        return RUN.applyTo(() -> call(request));
    }

    private static Throwable failureOf(CompletableFuture<?> call) {
        assertThat(call).isCompletedExceptionally();
        return Causes.unwrap(call.handle((_, failure) -> failure).join());
    }

    private static boolean isOutage(CompletableFuture<?> call) {
        return failureOf(call) instanceof LockBackendException store && store.isOutage();
    }

    private long probes() {
        return backend.acquires.stream()
                .filter(claim -> claim.name().startsWith("outage-probe:"))
                .map(claim -> claim.holder())
                .distinct()
                .count();
    }

    private void knownOutage(Line line) {
        backend.line = line;
        CompletableFuture<Lease> first = call(LockRequest.of("first").waitTime(ZERO));
        time.pass(ofSeconds(4));
        assertThat(first).isCompletedExceptionally();
    }

    @Test
    void failureRightAfterARecoveryIsProbedLater() {
        knownOutage(Line.DOWN);
        backend.line = Line.UP;
        time.pass(ofSeconds(1));
        long before = probes();

        backend.line = Line.DOWN;
        engine.acquireAsync(order).cancel(false);
        time.pass(ofSeconds(1));

        assertThat(probes()).isEqualTo(before + 1);
    }

    @Test
    void healthyStoreGetsNoProbes() {
        call(order);
        try (Lease _ = other.acquire(order)) {
            call(order);
            call(order.waitTime(ZERO));
            time.pass(ofSeconds(10));
        }

        assertThat(probes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1_300, 4_000, 20_000})
    void waitThatEndsBehindAHolderDuringAPauseIsContention(int pauseMillis) {
        try (Lease _ = other.acquire(order.leaseTime(ofMinutes(5)))) {
            backend.delay(time, ofMillis(1));
            CompletableFuture<Lease> call = run(order);
            time.pass(ofMillis(3_800));

            time.pause(ofMillis(pauseMillis));
            time.pass(ofSeconds(1));

            assertThat(failureOf(call)).isInstanceOf(LockNotAcquiredException.class);
            assertThat(probes()).isZero();
        }
    }

    @Test
    void requestsThatFailBecauseOfAPauseAreNoOutage() {
        try (Lease _ = other.acquire(order.leaseTime(ofMinutes(5)))) {
            backend.line = Line.DOWN; // the client's timeouts elapse during the pause
            CompletableFuture<Lease> call = run(order);
            time.pass(ofMillis(100));

            time.pause(ofSeconds(10));
            time.pass(ofMillis(100));
            backend.line = Line.UP;
            time.pass(ofSeconds(1));

            assertThat(failureOf(call)).isInstanceOf(LockNotAcquiredException.class);
        }
    }

    @Test
    void probeDuringWhichTheJvmWasPausedProvesNothing() {
        backend.line = Line.UNRESPONSIVE;
        CompletableFuture<Lease> call = run(order.waitTime(ZERO));
        time.pass(ofMillis(3_900));

        time.pause(ofSeconds(1));
        backend.line = Line.UP;
        time.pass(ofSeconds(1));

        assertThat(isOutage(call)).isFalse();
    }

    @Test
    void verdictThatHasSurvivedAPauseLastsUntilTheNextProbeHasFailed() {
        knownOutage(Line.DOWN);

        time.pause(ofSeconds(7));

        for (int i = 0; i < 50; i++) {
            time.pass(ofMillis(100));
            assertThat(isOutage(run(order))).isTrue();
        }
    }

    @Test
    void lockThatAlwaysFailsIsNoOutageAndLimitsNoOtherLock() {
        backend.onAcquire = claim -> {
            if (claim.name().equals("hot")) {
                throw new IllegalStateException("The record is locked");
            }
        };
        List<CompletableFuture<Lease>> hot = new ArrayList<>();
        for (int i = 0; i < 20 * 20; i++) {
            hot.add(run(LockRequest.of("hot")));
            time.pass(ofMillis(50));
        }

        assertThat(run(order)).isCompleted();
        time.pass(ofSeconds(6));
        assertThat(hot).noneMatch(OutageProbeTests::isOutage);
        assertThat(probes()).isBetween(1L, 26L);
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void probeInTheBackendsQueueHasNotFailed() {
        backend.isQueued = name -> name.startsWith("outage-probe:");
        backend.delay(time, ofSeconds(6));
        CompletableFuture<Lease> call = run(order.waitTime(ZERO));

        time.pass(ofSeconds(6));

        assertThat(call).isCompleted();
    }

    @ParameterizedTest
    @EnumSource(names = {"DOWN", "UNRESPONSIVE"})
    void knownOutageCostsNoWaiting(Line line) {
        knownOutage(line);
        call(order);

        assertThat(List.of(
                        run(order), run(order.waitTime(ZERO)), run(order.shared()), run(order.waitTime(ofMinutes(1)))))
                .allMatch(OutageProbeTests::isOutage);
        CompletableFuture<LeaseGroup> group = RUN.applyTo(() ->
                engine.startCall(List.of(order, LockRequest.of("stock:7"))).granted());
        assertThat(isOutage(group)).isTrue();
    }

    @Test
    void callThatAlreadyWaitsKeepsItsWaitTime() {
        backend.line = Line.DOWN;
        call(order.waitTime(ZERO));
        time.pass(ofMillis(2_500));
        List<CompletableFuture<Lease>> calls = Stream.generate(() -> run(order.waitTime(ofMinutes(1))))
                .limit(20)
                .toList();

        time.pass(ofMillis(59_900));
        assertThat(calls).noneMatch(CompletableFuture::isDone);
        time.pass(ofMillis(100));

        assertThat(calls).allMatch(OutageProbeTests::isOutage);
    }

    /** The store has become read-only. */
    @ParameterizedTest(name = "wait time {0} s")
    @CsvSource({"10, false", "30, true"})
    void callThatHasSeenAHolderGoesOnOnlyAfterALeaseTime(int seconds, boolean goesOn) {
        Lease held = other.acquireAsync(order.leaseTime(ofMinutes(1))).join();
        backend.line = Line.DOWN;
        backend.inspecting = _ -> store.inspect(order.name());
        CompletableFuture<Lease> call = run(order.waitTime(ofSeconds(seconds)));

        time.pass(ofSeconds(seconds));

        held.releaseAsync();
        assertThat(isOutage(call)).as("%s", failureOf(call)).isEqualTo(goesOn);
    }

    @Test
    void callsBehindAHolderGetTheLockInTurnAfterAShortOutage() {
        Lease held = other.acquireAsync(order.leaseTime(ofMinutes(5))).join();
        List<CompletableFuture<Lease>> calls = Stream.generate(() -> run(order.waitTime(ofSeconds(20))))
                .limit(20)
                .toList();
        knownOutage(Line.DOWN);
        time.pass(ofSeconds(1));
        assertThat(calls).noneMatch(CompletableFuture::isDone);

        backend.line = Line.UP;
        held.releaseAsync();
        time.pass(ofSeconds(2));

        assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
    }

    @Test
    void oneSilentRequestOfAProbeIsNoOutage() {
        backend.line = Line.UNRESPONSIVE;
        CompletableFuture<Lease> call = run(order.waitTime(ZERO));
        while (probes() == 0) {
            time.pass(ofMillis(10));
        }
        backend.line = Line.UP;

        time.pass(ofSeconds(10));

        assertThat(isOutage(call)).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"DOWN", "UNRESPONSIVE", "REJECTING"})
    void confirmedFailureIsProbedOnceASecond(Line line) {
        knownOutage(line);
        time.pass(ofSeconds(10));
        int before = backend.acquires.size();

        time.pass(ofSeconds(30));

        assertThat(backend.acquires.size() - before).isEqualTo(30);
    }

    @Test
    void verdictExpiresIfAnErrorHasEndedTheProbes() {
        knownOutage(Line.DOWN);
        backend.isQueued = _ -> {
            throw new OutOfMemoryError("planted");
        };
        time.pass(ofSeconds(4));
        backend.isQueued = _ -> false;
        backend.line = Line.UP;
        assertThat(isOutage(run(order))).isTrue();

        time.pass(ofSeconds(10));

        assertThat(run(order)).isCompleted();
    }

    @Test
    void callWithoutAWaitTimeBehindAFailingOneGetsTheVerdict() {
        backend.line = Line.DOWN;
        List<CompletableFuture<Lease>> calls = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            calls.add(i % 2 == 0 ? run(order.waitTime(ZERO)) : call(order.waitTime(ZERO)));
            time.pass(ofMillis(100));
        }
        time.pass(ofSeconds(3));

        assertThat(calls).allMatch(OutageProbeTests::isOutage);
    }

    @Test
    void callWithoutAWaitTimeBehindOneThatSucceedsAfterAllIsContention() {
        backend.line = Line.DOWN;
        CompletableFuture<Lease> first = call(order.waitTime(ZERO));
        CompletableFuture<Lease> repeated = run(order.waitTime(ZERO));

        backend.line = Line.UP;
        time.pass(ofSeconds(1));

        assertThat(first).isCompleted();
        assertThat(failureOf(repeated)).isInstanceOf(LockNotAcquiredException.class);
    }

    @Test
    void callDoesNotGoOnBesideAHolderOfThisInstance() {
        Lease held = engine.acquireAsync(order.leaseTime(ofMinutes(5))).join();
        knownOutage(Line.DOWN);

        assertThat(failureOf(run(order.waitTime(ZERO)))).isInstanceOf(LockNotAcquiredException.class);
        CompletableFuture<Lease> waiting = run(order);
        time.pass(ofSeconds(1));
        assertThat(waiting).isNotDone();
        held.releaseAsync();
        time.pass(ofMillis(500));

        assertThat(isOutage(waiting)).isTrue();
    }

    @Test
    void rejectionIsNoOutageEvenRightAfterOne() {
        knownOutage(Line.DOWN);
        backend.line = Line.REJECTING;
        time.pass(ofSeconds(1));

        CompletableFuture<Lease> call = run(order);
        time.pass(ofSeconds(5));

        assertThat(isOutage(call)).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"DOWN", "UNRESPONSIVE"})
    void outageEndsWithoutAnyCallAndTheLogHasItsDuration(Line line) {
        knownOutage(line);
        time.pass(ofSeconds(15));

        backend.line = Line.UP;
        time.pass(ofSeconds(3));
        long probes = probes();
        time.pass(ofMinutes(1));

        assertThat(probes()).isEqualTo(probes);
        assertThat(log.lines()).last().asString().containsPattern("has recovered after (19|2[012])(\\.\\d+)?s");
        assertThat(run(order)).isCompleted();
    }

    @Test
    void stoppedEngineSendsNoProbes() {
        knownOutage(Line.REJECTING);
        time.pass(ofMinutes(1)); // lets pending releases end; stop() would wait for them
        engine.stopNow();
        long probes = probes();

        time.pass(ofMinutes(1));

        assertThat(probes()).isEqualTo(probes);
    }
}
