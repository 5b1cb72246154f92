package io.distributedlock.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockLostException;
import io.distributedlock.Locking;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.core.task.support.ContextPropagatingTaskDecorator;
import org.springframework.transaction.support.TransactionSynchronization;

/** A loss interrupts a call that has a fallback, which then runs without the lock. */
class FallbackAfterLossTests extends AbstractFallbackTests {

    enum Trigger {
        LOSS,
        CANCELLATION,
        OPEN_BREAKER
    }

    /** Loses the lock of a call with an asynchronous fallback. Returns the fallback's write, which has not begun. */
    private Runnable loseWithAFallbackOf(Trigger trigger, Runnable fallback) {
        CompletableFuture<Runnable> write = new CompletableFuture<>();
        advice.isOpen = trigger == Trigger.OPEN_BREAKER;
        advice.fallback = () -> {
            write.complete(new ContextPropagatingTaskDecorator().decorate(fallback));
            return new CompletableFuture<>();
        };
        CompletableFuture<String> call = orders.placeUntilLost(CompletableFuture::new);
        awaitReturnOfTheMethod(call);
        if (trigger == Trigger.CANCELLATION) {
            call.cancel(true);
            await().until(write::isDone);
        }

        Locking.lose("orders", locks);

        await().until(advice.isCancelled::isDone);
        mayCommit.complete(null);
        return write.join();
    }

    @ParameterizedTest
    @EnumSource
    void lossCancelsTheAdviceAndRollsItsFallbackBack(Trigger trigger) {
        inApplication(() -> {
            Runnable write = loseWithAFallbackOf(trigger, this::write);

            assertThatThrownBy(write::run).isInstanceOf(LockLostException.class);
            assertRollbackFreesTheLock();
        });
    }

    @Test
    void nestedMethodOfAFallbackCommitsUnderItsOwnLockAfterTheRelease() {
        inApplication(() -> {
            Runnable write = loseWithAFallbackOf(Trigger.LOSS, () -> stock.reserveLater(this::write));

            await().untilAsserted(() -> assertThatNoException().isThrownBy(write::run));
            assertThat(outcome).isCompletedWithValue(TransactionSynchronization.STATUS_COMMITTED);
        });
    }

    @Test
    @Tag("timing")
    void workThatAFallbackLeavesBehindCommitsAgainAMinuteAfterALoss() {
        inApplication(() -> {
            Runnable write = loseWithAFallbackOf(Trigger.LOSS, this::write);

            assertThatThrownBy(write::run).isInstanceOf(LockLostException.class);
            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThatNoException().isThrownBy(write::run));
        });
    }

    @Test
    void lossRollsASynchronousFallbackBackButNoLaterWork() {
        CompletableFuture<Runnable> later = new CompletableFuture<>();
        inApplication(() -> {
            advice.fallback = () -> CompletableFuture.completedFuture(write());
            mayCommit.complete(null);
            awaitReturnOfTheMethod(orders.placeUntilLost(() -> {
                later.complete(new ContextPropagatingTaskDecorator().decorate(this::write));
                return new CompletableFuture<>();
            }));

            Locking.lose("orders", locks);

            assertRollbackFreesTheLock();
            await().untilAsserted(() -> assertThatNoException().isThrownBy(later.join()::run));
        });
    }

    /** The lock of an {@code @Async} method is not propagated, so nothing could roll such a fallback back. */
    @Test
    void lossStartsNoFallbackOfAnAsyncMethod() {
        AtomicInteger fallbacks = new AtomicInteger();
        CompletableFuture<String> work = new CompletableFuture<>();
        inApplication(() -> {
            advice.fallback = () -> CompletableFuture.completedFuture("later " + fallbacks.incrementAndGet());
            CompletableFuture<String> call = orders.placeLater(work);
            await().until(() -> work.getNumberOfDependents() > 0);

            Locking.lose("orders", locks);

            assertThat(call)
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(LockLostException.class);
            assertThat(advice.isCancelled).isDone();
            assertThat(fallbacks).hasValue(0);
        });
    }

    @Test
    void lossStopsTheWorkWhileAFallbackOfTheCallerBlocks() {
        CompletableFuture<String> work = new CompletableFuture<>();
        inApplication(() -> {
            CompletableFuture<String> call = stock.reserve(() -> work);
            awaitReturnOfTheMethod(call);
            var unused = call.exceptionally(failure -> stock.reserveLater(this::write));

            Locking.lose("orders", locks);

            await().until(hasBegun::isDone);
            await().untilAsserted(() -> assertThat(work).isCancelled());
            mayCommit.complete(null);
            assertThatThrownBy(call::join).hasCauseInstanceOf(LockLostException.class);
        });
    }
}
