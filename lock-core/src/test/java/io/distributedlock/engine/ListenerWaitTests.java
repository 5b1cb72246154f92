package io.distributedlock.engine;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockCall;
import io.distributedlock.LockRequest;
import io.distributedlock.internal.lease.CallOptions.Origin;
import io.distributedlock.internal.lease.EngineWiring;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A message listener's call without a wait time. */
class ListenerWaitTests extends EngineFixture {

    private final EngineWiring wiring = EngineWiring.of(engine).orElseThrow();
    private final AtomicInteger asked = new AtomicInteger();
    private Origin origin = Origin.LISTENER;

    @BeforeEach
    void connect() {
        wiring.recognizeListeners(() -> {
            asked.incrementAndGet();
            return origin;
        });
    }

    /** The lease does not belong to the test's thread, whose calls would otherwise be nested in it. */
    private Lease heldElsewhere() {
        CompletableFuture<Lease> lease = other.acquireAsync(order);
        time.pass(Duration.ZERO);
        return lease.join();
    }

    private void failsAfter(Duration wait, CompletableFuture<?> call) {
        time.pass(wait.minusMillis(100));
        assertThat(call).isNotDone();
        time.pass(ofMillis(200));
        assertThat(call).isCompletedExceptionally();
    }

    @Test
    void waitsUntilItGetsTheLock() {
        Lease holder = heldElsewhere();
        CompletableFuture<Lease> call = engine.acquireAsync(order);
        time.pass(ofHours(1));
        assertThat(call).isNotDone();

        holder.close();
        call.join().close();
        nothingIsLeft();
    }

    @Test
    void groupWaitsTooAndAsksOnce() {
        Lease holder = heldElsewhere();
        CompletableFuture<LeaseGroup> call =
                engine.startCall(List.of(LockRequest.of("a"), order)).granted();
        time.pass(ofSeconds(100));
        holder.close();

        call.join().close();
        assertThat(asked).hasValue(1);
    }

    @Test
    void explicitWaitTimeAndOtherCallersKeepTheirLimit() {
        Lease holder = heldElsewhere();
        failsAfter(ofSeconds(2), engine.acquireAsync(order.waitTime(ofSeconds(2))));
        assertThat(engine.tryAcquire(order)).isEmpty();
        assertThat(asked).hasValue(0);

        origin = Origin.OTHER;
        failsAfter(ofSeconds(5), engine.acquireAsync(order));
        holder.close();
    }

    @Test
    void waitInATransactionIsHalfALeaseAndDoublesUntilAGrant() {
        origin = Origin.LISTENER_IN_TRANSACTION;
        Lease holder = heldElsewhere();
        failsAfter(ofMillis(7_500), engine.acquireAsync(order));
        failsAfter(ofSeconds(15), engine.acquireAsync(order));
        failsAfter(
                ofSeconds(30),
                engine.startCall(List.of(LockRequest.of("a"), order)).granted());
        failsAfter(ofSeconds(60), engine.acquireAsync(order));
        holder.close();
        engine.acquire(order).close();

        holder = heldElsewhere();
        failsAfter(ofMillis(7_500), engine.acquireAsync(order));
        holder.close();
    }

    @Test
    void callThatHoldsALockWaitsForTwoLeasesSoThatAnUndetectedDeadlockEnds() {
        LockRequest semaphore = order.permits(1);
        try (var _ = other.acquire(semaphore);
                var _ = engine.acquire(LockRequest.of("a"))) {
            failsAfter(ofSeconds(30), engine.startCall(List.of(semaphore)).granted());
            failsAfter(ofSeconds(60), engine.startCall(List.of(semaphore)).granted());
        }
    }

    @Test
    void callInAnAsynchronousListenerWaitsWithoutALimit() {
        Lease holder = heldElsewhere();
        LockCall listener = engine.startCall(List.of(LockRequest.of("a")));
        time.pass(Duration.ZERO);
        try (var _ = listener.granted().join();
                var _ = listener.enter()) {
            CompletableFuture<LeaseGroup> call =
                    engine.startCall(List.of(order)).granted();
            time.pass(ofHours(1));
            holder.close();
            call.join().close();
        }
    }

    @Test
    void blockingCallGivesUpFiveSecondsAfterTheApplicationBeginsToClose() {
        Lease holder = heldElsewhere();
        CompletableFuture<Lease> call = blockingCall();
        time.pass(ofSeconds(60));
        wiring.applicationCloses();
        givesUpAfterFiveSeconds(call);

        givesUpAfterFiveSeconds(blockingCall());
        holder.close();
        engine.acquire(order).close();
    }

    private CompletableFuture<Lease> blockingCall() {
        CompletableFuture<Lease> call = new CompletableFuture<>();
        call.completeAsync(() -> engine.acquire(order), task -> {
            Thread listener = Thread.ofPlatform().daemon().start(task);
            await().until(() -> listener.getState() == Thread.State.WAITING);
        });
        return call;
    }

    private void givesUpAfterFiveSeconds(CompletableFuture<Lease> call) {
        time.pass(ofMillis(4900));
        assertThat(store.inspect(order.name()).join().waiters()).hasSize(1);
        time.pass(ofMillis(200));
        assertThat(call)
                .failsWithin(ofSeconds(30))
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(LockBackendException.class)
                .withMessageContaining("the application closes");
    }

    /** Kafka would acknowledge the message of a failed future. */
    @Test
    void asynchronousCallKeepsWaitingWhileTheApplicationCloses() {
        Lease holder = heldElsewhere();
        CompletableFuture<Lease> call = engine.acquireAsync(order);
        wiring.applicationCloses();
        time.pass(ofSeconds(60));
        assertThat(call).isNotDone();

        holder.close();
        call.join().close();
    }
}
