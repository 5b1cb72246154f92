package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockInterruptedException;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class CallerClauses extends ManagerClauses {

    CallerClauses(Supplier<Instances> instances) {
        super(instances);
    }

    @Test
    @DisplayName("and is interrupted gets an exception, keeps its interrupt flag and leaves nothing behind")
    void isInterrupted() throws Exception {
        Lease lease = two.acquire(both.request());
        CompletableFuture<Thread> caller = new CompletableFuture<>();
        CompletableFuture<Boolean> flagKept = both.onAnotherThread(() -> {
            caller.complete(Thread.currentThread());
            assertThatThrownBy(() -> one.acquire(both.request().waitTime(Duration.ofDays(1))))
                    .isInstanceOf(LockInterruptedException.class)
                    .hasMessageContaining(name);
            return Thread.interrupted();
        });
        both.awaitWaiter();

        both.resultOf(caller).interrupt();

        assertThat(both.resultOf(flagKept)).isTrue();
        lease.close();
        both.assertNothingIsLeft();
    }

    @Test
    @DisplayName("times out when its wait time has elapsed, not earlier, and is never granted the lock later")
    void timesOut() throws Exception {
        Duration waitTime = Duration.ofSeconds(1);
        Lease lease = two.acquire(both.request());
        long before = System.nanoTime();

        assertThatThrownBy(() -> one.acquire(both.request().waitTime(waitTime)))
                .isInstanceOf(LockNotAcquiredException.class)
                .hasMessageContaining(name);

        assertThat(System.nanoTime() - before)
                .isBetween(
                        waitTime.toNanos(),
                        waitTime.plus(both.fixture.timeout()).toNanos());
        lease.close();
        both.assertNothingIsLeft();
    }

    @Test
    @DisplayName("has its own wait time, independent of other callers on the same instance")
    void hasItsOwnWaitTime() throws Exception {
        Lease lease = two.acquire(both.request());
        CompletableFuture<Lease> longWait =
                both.onAnotherThread(() -> one.acquire(both.request().waitTime(Duration.ofDays(1))));
        both.awaitWaiter();
        CompletableFuture<Boolean> shortWait = both.onAnotherThread(() ->
                one.tryAcquire(both.request().waitTime(Duration.ofSeconds(1))).isPresent());

        assertThat(both.resultOf(shortWait)).isFalse();
        assertThat(longWait).isNotDone();
        lease.close();

        assertThat(both.resultOf(longWait).isHeld()).isTrue();
    }

    @Test
    @DisplayName("fails immediately if its wait time is zero")
    void doesNotWait() throws Exception {
        Lease lease = two.acquire(both.request());

        assertThat(one.tryAcquire(both.request())).isEmpty();
        assertThat(both.resultOf(both.onAnotherThread(() -> two.tryAcquire(both.request()))))
                .as("another thread of the holder's instance")
                .isEmpty();
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    @DisplayName("and cancels its future leaves nothing behind")
    void cancels() {
        Lease lease = two.acquire(both.request());
        CompletableFuture<Lease> waiting = one.acquireAsync(both.request().waitTime(Duration.ofDays(1)));
        both.awaitWaiter();

        assertThat(waiting.cancel(true)).isTrue();

        lease.close();
        both.assertNothingIsLeft();
    }

    @Test
    @DisplayName("and sets a timeout on its future, or on a dependent one, leaves nothing behind")
    void setsATimeout() {
        Lease lease = two.acquire(both.request());
        LockRequest longWait = both.request().waitTime(Duration.ofDays(1));
        CompletableFuture<Long> token = one.acquireAsync(longWait).thenApply(Lease::fencingToken);
        CompletableFuture<LeaseGroup> group = one.startCall(List.of(longWait)).granted();
        both.awaitWaiter();

        assertThat(token.orTimeout(1, TimeUnit.MILLISECONDS))
                .failsWithin(both.fixture.timeout())
                .withThrowableThat()
                .withCauseInstanceOf(TimeoutException.class);
        assertThat(group.completeOnTimeout(null, 1, TimeUnit.MILLISECONDS)).succeedsWithin(both.fixture.timeout());

        both.eventually(() -> assertThat(one.inspect(name).waiters()).isEmpty());
        lease.close();
        both.assertNothingIsLeft();
    }

    @Test
    @DisplayName("may block in a callback, however many others do")
    void waitsInACallback() throws Exception {
        CompletableFuture<?>[] callers = IntStream.range(0, 80)
                .mapToObj(caller -> one.acquireAsync(both.request(caller)).thenAccept(outer -> {
                    one.acquireAsync(both.request(100 + caller)).join().close();
                    outer.releaseAsync().toCompletableFuture().join();
                }))
                .toArray(CompletableFuture[]::new);

        both.resultOf(CompletableFuture.allOf(callers));

        both.assertNothingIsLeft();
    }

    @Test
    @DisplayName("gets the lock exclusively and in turn with the other callers on both instances")
    void getsItsTurn() throws Exception {
        Turns turns = new Turns(both);
        List<CompletableFuture<Boolean>> callers = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            LockEngine engine = i % 2 == 0 ? one : two;
            callers.add(both.onAnotherThread(() -> {
                for (int turn = 0; turn < 5; turn++) {
                    turns.take(engine);
                }
                return true;
            }));
        }

        turns.verifyAfter(callers);
        assertThat(turns.count()).isEqualTo(60);
    }
}
