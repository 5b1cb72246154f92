package io.distributedlock.engine;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.SwitchableBackend.Line;
import io.distributedlock.internal.lease.CallOptions;
import io.distributedlock.internal.lease.EngineDiagnostics;
import io.distributedlock.internal.lease.EngineWiring;
import io.distributedlock.internal.store.Causes;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.Renewal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class OutageTests extends EngineFixture {

    @RegisterExtension
    final CapturedLog log = new CapturedLog();

    private final EngineDiagnostics diagnostics =
            EngineWiring.diagnosticsOf(engine).orElseThrow();
    private final List<CompletableFuture<Lease>> calls = new ArrayList<>();

    @AfterEach
    void recover() {
        backend.line = Line.UP;
        time.pass(ofMinutes(2));
    }

    private CompletableFuture<Lease> call(LockRequest request) {
        CompletableFuture<Lease> call = engine.acquireAsync(request);
        call.thenAccept(Lease::releaseAsync);
        calls.add(call);
        return call;
    }

    private CompletableFuture<Lease> call() {
        return call(LockRequest.of("order:" + calls.size()));
    }

    /** Makes 20 calls a second. */
    private void traffic(Line line, int seconds) {
        backend.line = line;
        for (int i = 0; i < 20 * seconds; i++) {
            call();
            time.pass(ofMillis(50));
        }
    }

    /** Makes calls until one is refused, so that no further call may wait. */
    private LockBackendException refusal() {
        for (int i = 0; i < 17; i++) {
            CompletableFuture<Lease> call = call();
            if (call.isDone()) {
                return failureOf(call);
            }
        }
        throw new AssertionError("No call was refused");
    }

    private static LockBackendException failureOf(CompletableFuture<?> call) {
        assertThat(call).isCompletedExceptionally();
        return (LockBackendException)
                Causes.unwrap(call.handle((_, failure) -> failure).join());
    }

    @ParameterizedTest
    @EnumSource(names = {"DOWN", "UNRESPONSIVE", "REJECTING"})
    void longOutageLeavesOnlyAFewCallsWaiting(Line line) {
        traffic(line, 12);

        assertThat(engine.waitingCallCount()).isEqualTo(16);
        LockBackendException refusal = refusal();
        assertThat(refusal).hasMessageContaining("lock.limits.max-waiting-calls-in-outage");
        assertThat(refusal.isOutage()).isEqualTo(line != Line.REJECTING);
        assertThat(failureOf(calls.get(0)).isOutage()).isEqualTo(line != Line.REJECTING);
    }

    @Test
    void outageDuringTheFirstConnectionLimitsCallsOnlyAfterwards() {
        engine.stopNow();
        backend.line = Line.UNRESPONSIVE;
        engine.start();

        traffic(Line.UNRESPONSIVE, 12);
        assertThat(calls).noneMatch(CompletableFuture::isDone);

        traffic(Line.UNRESPONSIVE, 3);
        assertThat(engine.waitingCallCount()).isEqualTo(16);
    }

    @Test
    void callsThatAlreadyWaitAreRefusedToo() {
        traffic(Line.DOWN, 5);
        assertThat(engine.waitingCallCount()).isGreaterThan(90);

        time.pass(ofMillis(500));

        assertThat(engine.waitingCallCount()).isBetween(1, 16);
    }

    @Test
    void grantFromBeforeTheOutageDoesNotEndItWhenItsRenewalFails() {
        CompletableFuture<List<Renewal>> renewal = new CompletableFuture<>();
        backend.renewing = _ -> renewal;
        backend.delay(time, ofSeconds(10));
        call(order.waitTime(ofMinutes(1)));
        backend.delay(time, Duration.ZERO);
        time.pass(ofSeconds(10));
        assertThat(backend.renewals).as("renewals of the late grant").hasSize(1);
        backend.renewing = UnaryOperator.identity();
        traffic(Line.DOWN, 12);

        renewal.completeExceptionally(new IllegalStateException("Connection reset"));

        assertThat(refusal().isOutage()).isTrue();
    }

    @Test
    void shortOutageFailsNoCallAndIsNotLogged() {
        traffic(Line.DOWN, 4);
        traffic(Line.UP, 1);

        assertThat(calls).allMatch(call -> call.isDone() && !call.isCompletedExceptionally());
        assertThat(log.lines()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"DOWN", "REJECTING"})
    void outageInWhichCallsOnlyWaitIsLoggedAfterTenSeconds(Line line) {
        backend.line = line;
        CompletableFuture<Lease> call = call(order.waitTime(ofMinutes(10)));
        time.pass(ofMillis(9_700));
        assertThat(log.lines()).isEmpty();

        time.pass(ofSeconds(1));
        assertThat(log.lines()).singleElement().asString().contains("has been failing for 10");
        time.pass(ofSeconds(30));
        backend.line = Line.UP;
        time.pass(ofSeconds(2));

        assertThat(call).isCompleted();
        assertThat(log.lines()).hasSize(3).last().asString().contains("has recovered");
    }

    @Test
    void callThatHasWaitedForLongGetsItsOutageLoggedAtOnceButAnElectionDoesNot() {
        Lease holder = other.acquireAsync(order.maxHoldTime(ofMinutes(5))).join();
        CallOptions.ELECTION.applyTo(() -> call(order.waitTime(ofMinutes(10))));
        time.pass(ofSeconds(20));
        traffic(Line.DOWN, 4);
        traffic(Line.UP, 2);
        assertThat(log.lines()).noneMatch(line -> line.contains("has been failing"));

        call(order.waitTime(ofMinutes(10)));
        time.pass(ofSeconds(10));
        traffic(Line.DOWN, 4);

        assertThat(log.lines()).anyMatch(line -> line.contains("has been failing for 3"));
        holder.close();
    }

    @Test
    void outageIsNotLoggedIfNoCallWaitsAnyMore() {
        backend.line = Line.DOWN;
        CompletableFuture<Lease> call = call(order.waitTime(ofMinutes(10)));
        time.pass(ofSeconds(4));
        call.cancel(false);

        time.pass(ofSeconds(10));

        assertThat(log.lines()).noneMatch(line -> line.contains("has been failing"));
    }

    @Test
    void callWithALongerWaitTimeKeepsWaiting() {
        traffic(Line.DOWN, 12);
        refusal();

        assertThat(call(order.waitTime(ofSeconds(30)))).isNotDone();
        assertThat(call(order.waitTime(ZERO))).isCompletedExceptionally();
    }

    @Test
    void jobsAndCallsThatHoldALockKeepWaiting() {

        try (Lease _ = engine.acquire(order.leaseTime(ofMinutes(5)))) {
            traffic(Line.DOWN, 12);
            refusal();

            CompletableFuture<LeaseGroup> nested =
                    engine.startCall(List.of(LockRequest.of("inner"))).granted();
            nested.thenAccept(LeaseGroup::close);

            assertThat(nested).isNotDone();
            LockRequest report = LockRequest.of("report").template("report").waitTime(ZERO);
            assertThat(CallOptions.JOB.applyTo(() -> call(report))).isNotDone();
            assertThat(failureOf(call(report.shared())))
                    .as("another call for the job's lock")
                    .hasMessageContaining("max-waiting-calls-in-outage");
            traffic(Line.UP, 1);
            assertThat(nested).isCompleted();
        }
    }

    @Test
    void groupIsRefusedAsAWhole() {
        traffic(Line.DOWN, 12);
        refusal();

        CompletableFuture<LeaseGroup> group = engine.startCall(List.of(LockRequest.of("a"), LockRequest.of("b")))
                .granted();

        assertThat(failureOf(group).isOutage()).isTrue();
    }

    @Test
    void firstSuccessEndsTheOutage() {
        traffic(Line.DOWN, 12);
        backend.line = Line.UP;
        time.pass(ofMillis(750));
        calls.clear();

        traffic(Line.DOWN, 2);

        assertThat(calls).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void lookupFromBeforeTheOutageDoesNotEndIt() {
        try (Lease _ = other.acquireAsync(order.leaseTime(ofMinutes(5))).join()) {
            backend.line = Line.UNRESPONSIVE;
            call(order.waitTime(ofSeconds(10)));
            backend.line = Line.UP;
            time.pass(ofMillis(9_100));

            traffic(Line.DOWN, 5);
            time.pass(ofMillis(400));

            assertThat(engine.waitingCallCount()).isLessThanOrEqualTo(16);
        }
    }

    /** Seed 10012019 of the simulation. */
    @Test
    void lookupBetweenTwoFailuresDoesNotEndTheOutage() {
        try (Lease _ = other.acquireAsync(order.leaseTime(ofMinutes(5))).join()) {
            backend.line = Line.UNRESPONSIVE;
            call(order.waitTime(ofMillis(20_100))); // its lookup falls between two attempts of the probe
            traffic(Line.DOWN, 18);
            backend.line = Line.UNRESPONSIVE;
            answerOnlyTheLookupIn(ofMillis(1_100));

            traffic(Line.DOWN, 2);

            assertThat(refusal().isOutage()).isTrue();
        }
    }

    /** Seed 11007992 of the simulation. */
    @Test
    void outageThatBeginsRightAfterALookupCountsFromItsFirstCall() {
        try (Lease _ = other.acquireAsync(order.leaseTime(ofMinutes(5))).join()) {
            backend.line = Line.UNRESPONSIVE;
            call(order.waitTime(ofSeconds(10)));
            traffic(Line.DOWN, 1);
            answerOnlyTheLookupIn(ofSeconds(8));

            traffic(Line.UNRESPONSIVE, 10);
            time.pass(ofMillis(500));

            assertThat(refusal().isOutage()).isTrue();
        }
    }

    /** A caller looks up the holder one second before its deadline. */
    private void answerOnlyTheLookupIn(Duration delay) {
        time.pass(delay.minusNanos(1));
        backend.line = Line.UP;
        time.pass(Duration.ofNanos(1));
    }

    /** Seed 9002382 of the simulation. */
    @Test
    void knowingThatThisInstanceHeldTheLockDoesNotEndTheOutage() {
        Lease held = engine.acquireAsync(order.leaseTime(ofMinutes(1))).join();
        traffic(Line.UNRESPONSIVE, 1);
        call(order.waitTime(ofSeconds(10)));
        traffic(Line.UNRESPONSIVE, 9);
        time.pass(ofMillis(500));
        held.releaseAsync();
        time.pass(ofMillis(600));

        assertThat(refusal().isOutage()).isTrue();
    }

    @Test
    void burstAfterARecoveryWithoutCallsIsNotRefused() {
        traffic(Line.DOWN, 12);
        time.pass(ofSeconds(6));
        calls.clear();
        backend.line = Line.UP;
        time.pass(ofSeconds(1));
        backend.delay(time, ofMillis(20));

        IntStream.range(0, 100).forEach(_ -> call());
        time.pass(ofSeconds(1));

        assertThat(calls).allMatch(call -> call.isDone() && !call.isCompletedExceptionally());
    }

    @Test
    void failureLongAgoDoesNotMakeTheNextOutageLong() {
        traffic(Line.DOWN, 1);
        time.pass(ofSeconds(10));
        backend.line = Line.UP;
        time.pass(ofMinutes(1));
        calls.clear();

        traffic(Line.DOWN, 4);

        assertThat(calls).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void rejectionIsNotHiddenByABrokenConnection() {
        CompletableFuture<Lease> first = callWhile(Line.REJECTING);
        time.pass(ofSeconds(2));
        backend.line = Line.DOWN;
        time.pass(ofSeconds(3));

        assertThat(failureOf(first).isOutage()).isFalse();
    }

    private CompletableFuture<Lease> callWhile(Line line) {
        backend.line = line;
        return call();
    }

    @Test
    void shutdownIsNoOutage() {
        traffic(Line.DOWN, 12);
        refusal();
        EngineWiring.of(engine).orElseThrow().rejectNewCalls();

        assertThat(failureOf(call())).hasMessageContaining("shut down").matches(failure -> !failure.isOutage());
    }

    @ParameterizedTest
    @EnumSource(names = {"DOWN", "UNRESPONSIVE"})
    void logHasTheStartCountsAndTheRecovery(Line line) {
        traffic(line, 70);
        diagnostics.ranWithoutLock("order:1");
        traffic(Line.UP, 6);

        List<String> lines = log.lines();
        assertThat(lines).hasSize(4);
        assertThat(lines.get(0))
                .contains(
                        "Test store at nowhere:1 has been failing",
                        line == Line.DOWN ? "Connection refused" : "no reply");
        assertThat(lines.subList(1, 3))
                .allMatch(count -> count.matches(".*is still failing after .* their lock: \\d+\\..*"));
        assertThat(lines.get(3)).containsPattern("has recovered after [67]\\ds").contains("of which 1 ran without it");
    }

    @Test
    void stopReleasesTheClaimOfARunningProbe() {
        backend.line = Line.REPLIES_LOST;
        call();
        time.pass(ofMillis(100));
        String probed = backend.acquires.stream()
                .map(LockClaim::name)
                .filter(name -> name.startsWith("outage-probe:"))
                .findFirst()
                .orElseThrow();
        assertThat(store.inspect(probed).join().holders()).hasSize(1);
        backend.line = Line.UP;

        engine.stopNow();

        assertThat(store.inspect(probed).join().holders()).isEmpty();
    }
}
