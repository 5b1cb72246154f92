package io.distributedlock.engine;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LeaseGroup;
import io.distributedlock.LockCall;
import io.distributedlock.LockInterruptedException;
import io.distributedlock.LockLostException;
import io.distributedlock.LockRequest;
import io.distributedlock.internal.lease.EngineWiring;
import io.distributedlock.spi.support.Alarms;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Calls that reenter one exclusive lease run one after another. */
class TurnTests extends EngineFixture {

    private LockCall start(LockRequest... requests) {
        LockCall call = engine.startCall(List.of(requests));
        time.pass(ZERO);
        return call;
    }

    private LockCall inside(LockCall outer, LockRequest... requests) {
        try (var _ = outer.enter()) {
            return start(requests);
        }
    }

    private void end(LockCall... calls) {
        for (LockCall call : calls) {
            assertThat(call.granted()).isCompleted();
            call.granted().join().close();
            time.pass(ZERO);
        }
    }

    private static Throwable failureOf(CompletableFuture<?> call) {
        assertThat(call).isCompletedExceptionally();
        return call.exceptionNow();
    }

    @Test
    void siblingsRunInTheOrderOfArrivalWhateverTheirWaitTime() {
        LockCall outer = start(order);
        List<LockCall> siblings = Stream.generate(() -> inside(outer, order.waitTime(ZERO)))
                .limit(4)
                .toList();

        for (int running = 0; running < 4; running++) {
            time.pass(ofSeconds(59));
            assertThat(siblings.subList(running + 1, 4))
                    .noneMatch(call -> call.granted().isDone());
            end(siblings.get(running));
        }
        end(outer);
    }

    @Test
    void callWaitsForWhatItsSiblingHasNestedButNotForItsAncestors() {
        LockCall outer = start(order);
        LockCall first = inside(outer, order);
        LockCall second = inside(outer, order);
        LockCall nested = inside(first, order);

        end(first);
        assertThat(second.granted()).isNotDone();
        end(outer, nested, second);
    }

    @Test
    void waitFailsIfOneSiblingTakesAMinute() {
        LockCall outer = start(order);
        LockCall slow = inside(outer, order);
        List<LockCall> waiting = List.of(inside(outer, order), inside(outer, order));

        time.pass(ofSeconds(60));

        assertThat(waiting)
                .allSatisfy(call -> assertThat(failureOf(call.granted()))
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContainingAll("order:42", "a minute", "one after another"));
        LockCall later = inside(outer, order);
        assertThat(later.granted()).isNotDone();
        end(slow, later, outer);
    }

    @Test
    void cancelledCallLeavesTheQueue() {
        LockCall outer = start(order);
        LockCall first = inside(outer, order);
        LockCall cancelled = inside(outer, order);
        LockCall last = inside(outer, order);

        cancelled.granted().cancel(true);
        time.pass(ZERO);

        assertThat(last.granted()).isNotDone();
        end(first, last, outer);
    }

    @Test
    void callDoesNotRunIfTheLockWasLostWhileItWaited() {
        LockCall outer = start(order.maxHoldTime(ofSeconds(5)));
        LockCall first = inside(outer, order);
        LockCall second = inside(outer, order);

        time.pass(ofSeconds(5));
        end(first, outer);

        assertThat(failureOf(second.granted())).isInstanceOf(LockLostException.class);
    }

    @Test
    void groupTakesNoNewLockAndSpendsNoWaitTimeBeforeItsTurn() {
        LockRequest account = LockRequest.of("account").waitTime(ofSeconds(5));
        LockCall outer = start(order);
        LockCall first = inside(outer, order);
        LockCall group = inside(outer, account, order);
        time.pass(ofSeconds(30));

        LockCall needsTheAccount = inside(first, account.waitTime(ZERO));
        end(first);
        time.pass(ofSeconds(4));

        end(needsTheAccount, group, outer);
    }

    @Test
    void readersDoNotTakeTurns() {
        LockCall outer = start(order.shared());
        LockCall first = inside(outer, order.shared());

        end(inside(outer, order.shared()), first, outer);
    }

    @Test
    void threadDoesNotWaitForTheCallsThatItHasStarted() {
        try (var _ = engine.acquire(order)) {
            LockCall background = start(order);
            LockCall second;
            try (var _ = engine.acquire(order)) {
                second = start(order);
            }
            assertThat(second.granted()).isNotDone();
            end(background, second);
        }
    }

    @Test
    void workOfABlockingCallGetsItsTurnButNotItsHandle() {
        LockCall outer = start(order);
        LockCall propagated;
        try (var _ = outer.enter();
                var _ = engine.acquire(order)) {
            propagated = ((EngineWiring.Propagated) outer).fromThisThread();
            end(inside(propagated, order));
            try (var _ = propagated.enter()) {
                assertThat(engine.current(order.name()))
                        .containsSame(outer.granted().join().leases().getFirst());
                end(outer);
                assertThat(engine.current(order.name())).isEmpty();
            }
        }
    }

    @Test
    void blockingCallsWaitForTheirTurnUnlessTheyAreInterrupted() {
        LockCall outer = start(order);
        LockCall first = inside(outer, order);
        CompletableFuture<Object> lease = new CompletableFuture<>();
        CompletableFuture<Object> group = new CompletableFuture<>();
        CompletableFuture<Object> lock = new CompletableFuture<>();
        CompletableFuture<Object> interrupted = new CompletableFuture<>();
        blockInside(outer, lease, () -> engine.tryAcquire(order).orElseThrow().release());
        blockInside(outer, interrupted, () -> engine.acquire(order)).interrupt();
        blockInside(outer, group, () -> {
            try (LeaseGroup all = engine.acquireAll(List.of(order))) {
                return all;
            }
        });
        blockInside(outer, lock, () -> {
                    Lock adapter = engine.asLock(order.name());
                    adapter.lock();
                    try {
                        return Thread.interrupted();
                    } finally {
                        adapter.unlock();
                    }
                })
                .interrupt();
        await().until(interrupted::isDone);
        assertThat(failureOf(interrupted)).isInstanceOf(LockInterruptedException.class);
        assertThat(List.of(lease, group, lock)).noneMatch(CompletableFuture::isDone);

        first.granted().join().close();

        assertThat(CompletableFuture.allOf(lease, group)).succeedsWithin(ofSeconds(30));
        assertThat(lock).succeedsWithin(ofSeconds(30)).isEqualTo(true);
        end(outer);
    }

    private static Thread blockInside(LockCall outer, CompletableFuture<Object> result, Supplier<Object> call) {
        Thread thread = Thread.ofPlatform().daemon().start(() -> {
            try (var _ = outer.enter()) {
                result.complete(call.get());
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        await().until(() -> thread.getState() == Thread.State.WAITING || result.isDone());
        return thread;
    }

    @Test
    void callThatRestartsItselfKeepsNoEarlierTurn() {
        Turn running = new Turn(new Alarms(time, time::nanos)).nest();
        WeakReference<Turn> first = new WeakReference<>(running);
        for (int i = 0; i < 10; i++) {
            Turn next = running.nest();
            running.end();
            running = next;
        }

        await().until(() -> {
            System.gc();
            return first.get() == null;
        });
        assertThat(running.begun()).isCompletedWithValue(true);
    }
}
