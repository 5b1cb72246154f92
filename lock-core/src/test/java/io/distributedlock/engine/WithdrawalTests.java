package io.distributedlock.engine;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockRequest;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WithdrawalTests extends EngineFixture {

    /**
     * Every way to complete a future, including what {@code orTimeout} and {@code completeOnTimeout} do on a timeout.
     */
    @SuppressWarnings("ImmutableEnumChecker") // stateless
    enum Completion {
        CANCEL(future -> future.cancel(true)),
        EXCEPTION(future -> future.completeExceptionally(new TimeoutException())),
        VALUE(future -> future.complete(null)),
        LATER_VALUE(future -> future.completeAsync(() -> null, Runnable::run)),
        LATER_EXCEPTION(future -> future.completeAsync(
                () -> {
                    throw new IllegalStateException("of the application");
                },
                Runnable::run)),
        FORCED_VALUE(future -> future.obtrudeValue(null)),
        FORCED_EXCEPTION(future -> future.obtrudeException(new TimeoutException()));

        private final Consumer<CompletableFuture<?>> way;

        Completion(Consumer<CompletableFuture<?>> way) {
            this.way = way;
        }
    }

    private final LockRequest longWait = order.waitTime(ofMinutes(10));

    @ParameterizedTest
    @EnumSource
    void completedFutureWithdrawsItsClaim(Completion completion) {
        Lease taken = other.acquire(order);
        CompletableFuture<Lease> claim = engine.acquireAsync(longWait);
        completion.way.accept(claim);
        assertThat(claim).isDone();
        requireWithdrawn();
        taken.close();
    }

    @ParameterizedTest
    @EnumSource
    void derivedFutureWithdrawsTheClaim(Completion completion) {
        Lease taken = other.acquire(order);
        CompletableFuture<Lease> claim = engine.acquireAsync(longWait);
        completion.way.accept(claim.copy().thenApply(Lease::fencingToken));
        assertThat(claim).isCancelled();
        requireWithdrawn();
        taken.close();
    }

    @ParameterizedTest
    @EnumSource
    void completedFutureOfAGroupReleasesItsLocks(Completion completion) {
        Lease taken = other.acquire(order);
        CompletableFuture<LeaseGroup> claim = engine.startCall(
                        List.of(LockRequest.of("free").waitTime(ofMinutes(10)), longWait))
                .granted();
        assertThat(other.tryAcquire(LockRequest.of("free"))).isEmpty();
        completion.way.accept(claim.thenApply(LeaseGroup::leases));
        assertThat(claim).isCancelled();
        requireWithdrawn();
        other.acquire(LockRequest.of("free")).close();
        taken.close();
    }

    @Test
    void completedFutureKeepsTheExceptionOfTheApplication() {
        Lease taken = other.acquire(order);
        CompletableFuture<Long> derived = engine.acquireAsync(longWait).thenApply(Lease::fencingToken);
        derived.completeExceptionally(new TimeoutException());
        assertThat(derived).failsWithin(ZERO).withThrowableThat().withCauseInstanceOf(TimeoutException.class);
        taken.close();
    }

    @Test
    void claimIsWithdrawnBeforeCallbacksRun() {
        Lease taken = other.acquire(order);
        CompletableFuture<Lease> claim = engine.acquireAsync(longWait);
        CompletableFuture<Void> checked = claim.handle((_, _) -> null).thenRun(this::requireWithdrawn);
        claim.completeExceptionally(new TimeoutException());
        assertThat(checked).isCompleted();
        taken.close();
    }

    @Test
    void locksOfAGroupAreReleasedBeforeCallbacksRun() {
        Lease taken = other.acquire(order);
        CompletableFuture<Void> checked = engine.startCall(
                        List.of(LockRequest.of("free").waitTime(ZERO), order))
                .granted()
                .handle((_, failure) -> failure)
                .thenAccept(failure -> {
                    assertThat(failure).isNotNull();
                    other.acquire(LockRequest.of("free")).close();
                });
        assertThat(checked).isCompleted();
        taken.close();
    }

    @ParameterizedTest
    @EnumSource
    void grantOnItsWayIsReleased(Completion completion) {
        Queue<Runnable> callbacks = new ArrayDeque<>();
        EngineThreads threads = new EngineThreads(time, callbacks::add, Runnable::run, () -> {});
        LockEngine slow = LockEngine.builder(backend).build(threads, time.clock());
        CompletableFuture<Lease> claim = slow.acquireAsync(order);
        CompletableFuture<Lease> another = slow.acquireAsync(LockRequest.of("another"));
        completion.way.accept(claim);
        completion.way.accept(another.copy());
        assertThat(slow.held()).hasSize(2);
        callbacks.forEach(Runnable::run);
        assertThat(slow.held()).isEmpty();
        other.acquire(order).close();
    }

    private void requireWithdrawn() {
        assertThat(engine.waiting()).isEmpty();
        assertThat(store.inspect("order:42").join().waiters()).isEmpty();
    }
}
