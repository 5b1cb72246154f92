package io.distributedlock.engine;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.SwitchableBackend.Line;
import io.distributedlock.internal.lease.CallOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The backend reports that the store may have lost its locks, and holds back claims. */
class RecoveryTests extends EngineFixture {

    private static final CallOptions RUN = CallOptions.ORDINARY.skippingOutage(true);
    private static final Duration PAUSE = ofSeconds(8);

    private CompletableFuture<Lease> call(LockRequest request) {
        CompletableFuture<Lease> call = RUN.applyTo(() -> engine.acquireAsync(request));
        call.thenAccept(Lease::releaseAsync);
        return call;
    }

    @Test
    void allLeasesAreRenewedAtOnce() {
        try (Lease _ = engine.acquire(order);
                Lease _ = engine.acquire(LockRequest.of("other").leaseTime(ofMinutes(10)))) {
            backend.lossListener.accept(ZERO);
            time.pass(ofMillis(1));

            assertThat(backend.renewals)
                    .singleElement()
                    .satisfies(batch -> assertThat(batch).hasSize(2));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 5_000})
    void callForAFreeLockGetsItAfterThePause(int waitMillis) {
        backend.pause(time, PAUSE);

        CompletableFuture<Lease> call = call(order.waitTime(ofMillis(waitMillis)));
        time.pass(PAUSE.minusMillis(1));
        assertThat(call).isNotDone();
        time.pass(ofMillis(2));

        assertThat(call).isCompleted();
    }

    @Test
    void ordinaryCallWithoutAWaitTimeFailsAtOnce() {
        backend.pause(time, PAUSE);
        LockRequest request = order.waitTime(ZERO);

        assertThat(List.<ThrowingCallable>of(
                        () -> engine.acquire(request),
                        () -> engine.tryAcquire(request),
                        () -> engine.tryAcquire(request.minHoldTime(ofSeconds(9))),
                        () -> engine.acquireAll(
                                List.of(request, LockRequest.of("other").waitTime(ZERO)))))
                .allSatisfy(call -> assertThatExceptionOfType(LockBackendException.class)
                        .isThrownBy(call)
                        .withMessageContainingAll("has restarted", "Retry the call")
                        .matches(failure -> !failure.isOutage()));
        CompletableFuture<Lease> future = engine.acquireAsync(request);
        time.pass(ofMillis(1));
        assertThat(future).failsWithin(ZERO).withThrowableThat().withCauseInstanceOf(LockBackendException.class);

        time.pass(PAUSE);
        assertThat(engine.tryAcquire(request)).hasValueSatisfying(Lease::close);
    }

    @Test
    void jobsElectionsAndCallsWithALongMinHoldTimeWaitForTheEndOfThePause() {
        backend.pause(time, PAUSE);

        List<CompletableFuture<Lease>> calls = List.of(
                CallOptions.JOB.applyTo(
                        () -> engine.acquireAsync(LockRequest.of("job").waitTime(ZERO))),
                CallOptions.ELECTION.applyTo(
                        () -> engine.acquireAsync(LockRequest.of("role").waitTime(ZERO))),
                engine.acquireAsync(order.waitTime(ZERO).minHoldTime(ofSeconds(10))));
        calls.forEach(call -> call.thenAccept(Lease::releaseAsync));
        time.pass(PAUSE.plusMillis(1));

        assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
    }

    @Test
    void lockThatThisInstanceHoldsIsContendedAndReenteredInThePause() {
        try (Lease _ = engine.acquire(order)) {
            backend.pause(time, PAUSE);

            CompletableFuture<Lease> rival = engine.acquireAsync(order.waitTime(ZERO));
            time.pass(ofMillis(1));

            assertThat(rival).failsWithin(ZERO).withThrowableThat().withCauseInstanceOf(LockNotAcquiredException.class);
            assertThat(engine.tryAcquire(order)).hasValueSatisfying(Lease::close);
        }
    }

    @Test
    void secondReaderAndCallInsideAJobWaitForTheEndOfThePause() {
        CompletableFuture<Lease> firstReader = engine.acquireAsync(order.shared());
        time.pass(ofSeconds(1));
        backend.pause(time, PAUSE);
        CompletableFuture<Lease> reader = engine.acquireAsync(order.shared().waitTime(ZERO));
        time.pass(PAUSE.plusMillis(1));
        assertThat(reader).isCompleted();
        List.of(firstReader, reader).forEach(call -> call.join().close());

        try (Lease _ = CallOptions.JOB.applyTo(() -> engine.acquire(LockRequest.of("job")))) {
            backend.pause(time, PAUSE);
            CompletableFuture<LeaseGroup> item =
                    engine.startCall(List.of(order.waitTime(ZERO))).granted();
            time.pass(PAUSE.plusMillis(1));
            assertThat(item).isCompleted();
            item.join().close();
        }
    }

    @Test
    void pauseOfAnotherShardFailsNoCall() {
        backend.lossListener.accept(PAUSE);

        assertThat(engine.tryAcquire(order.waitTime(ZERO))).hasValueSatisfying(Lease::close);
    }

    @Test
    void callWithoutAWaitTimeIsRefusedAfterThePause() {
        try (Lease _ = other.acquire(order)) {
            backend.pause(time, PAUSE);

            CompletableFuture<Lease> call = call(order.waitTime(ZERO));
            time.pass(PAUSE.plusMillis(1));

            assertThat(call)
                    .isDone()
                    .failsWithin(ZERO)
                    .withThrowableThat()
                    .withCauseInstanceOf(LockNotAcquiredException.class);
        }
    }

    @Test
    void callersHaveTheirWholeWaitTimeBesideThePause() {
        Lease held = other.acquire(order);
        CompletableFuture<Lease> before = call(order);
        time.pass(ofSeconds(1));
        backend.pause(time, PAUSE);
        time.pass(ofSeconds(1));
        CompletableFuture<Lease> during = call(order);

        time.pass(ofMillis(10_900));
        assertThat(before).isNotDone();
        time.pass(ofMillis(200));
        assertThat(before)
                .isDone()
                .failsWithin(ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(LockNotAcquiredException.class);
        time.pass(ofMillis(800));
        held.close();
        time.pass(ofMillis(1));

        assertThat(during).isCompleted();
    }

    @Test
    void groupHasItsWholeWaitTimeAfterThePause() {
        Lease held = other.acquire(LockRequest.of("b"));
        backend.pause(time, PAUSE);
        List<LockRequest> requests =
                Stream.of("a", "b", "c").map(LockRequest::of).toList();

        CompletableFuture<LeaseGroup> call = engine.startCall(requests).granted();
        call.thenAccept(group -> group.leases().forEach(Lease::releaseAsync));
        time.pass(PAUSE.plusSeconds(4));
        held.close();
        time.pass(ofMillis(1));

        assertThat(call).isCompleted();
    }

    @Test
    void pauseEndsAnOutage() {
        backend.line = Line.DOWN;
        call(order);
        time.pass(ofSeconds(10));
        assertThat(call(order)).as("a call that runs without its lock").isCompletedExceptionally();

        backend.line = Line.UP;
        backend.pause(time, PAUSE);
        CompletableFuture<Lease> call = call(order.waitTime(ZERO));
        time.pass(PAUSE.plusMillis(1));

        assertThat(call).isCompleted();
    }

    @Test
    void pauseOfAnotherShardExtendsNoWait() {
        try (Lease _ = other.acquire(order)) {
            backend.lossListener.accept(PAUSE);

            CompletableFuture<Lease> call = call(order);
            time.pass(ofMillis(5_001));

            assertThat(call).isCompletedExceptionally();
        }
    }
}
