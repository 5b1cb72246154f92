package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.Locking;
import io.distributedlock.internal.transaction.Leases;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.support.ContextPropagatingTaskDecorator;
import org.springframework.transaction.support.TransactionSynchronization;

/** A loss interrupts a call that has a fallback, which then runs without the lock. */
class FallbackAfterLossTests extends AbstractFallbackTests {

    enum Trigger {
        LOSS,
        LOSS_AFTER_A_CANCELLATION,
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
        awaitReturnOfTheMethod();
        if (trigger == Trigger.LOSS_AFTER_A_CANCELLATION) {
            call.cancel(true);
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
    void methodsTransactionRollsBackAlthoughTheFallbackSucceeds() {
        CompletableFuture<Lease> lease = new CompletableFuture<>();
        inApplication(() -> {
            var _ = orders.placeUntilLost(() -> {
                lease.complete(locks.currentAll().get(0));
                return writeOnAnotherThread();
            });
            awaitReturnOfTheMethod();
            await().until(hasBegun::isDone);

            Locking.lose("orders", locks);

            await().until(() -> Leases.isClosed(lease.join()));
            assertRollbackFreesTheLock();
        });
    }

    /** The exception of the commit goes to a future that nobody reads. */
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true"})
    @ExtendWith(OutputCaptureExtension.class)
    @ResourceLock(Resources.GLOBAL)
    void refusedCommitIsLoggedUnlessItIsReadOnly(boolean hasItsOwnLock, boolean isReadOnly, CapturedOutput output) {
        inApplication(() -> {
            transactions.setReadOnly(isReadOnly);
            advice.fallback =
                    () -> CompletableFuture.completedFuture(hasItsOwnLock ? stock.audit(this::write) : write());
            mayCommit.complete(null);
            var _ = orders.placeUntilLost(CompletableFuture::new);
            awaitReturnOfTheMethod();

            Locking.lose("orders", locks);

            assertRollbackFreesTheLock();
            if (isReadOnly) {
                assertThat(output).doesNotContain("is rolled back");
            } else {
                assertThat(output).containsPattern("WARN.*Orders.place.* is rolled back.* blocking locked method");
            }
        });
    }

    /** The manual's advice for a fallback that writes: it belongs to the caller, and calls a locked method. */
    @Test
    void fallbackOfTheCallerCommitsUnderItsOwnLock() {
        inApplication(() -> {
            CompletableFuture<String> work = new CompletableFuture<>();
            CompletableFuture<String> call = stock.reserve(() -> work);
            await().until(() -> work.getNumberOfDependents() > 0);
            CompletableFuture<String> recovered =
                    call.exceptionallyAsync(_ -> stock.reserveLater(this::write), new SimpleAsyncTaskExecutor());

            Locking.lose("orders", locks);

            await().until(hasBegun::isDone);
            assertThat(Locking.isFree("orders", locks)).isFalse();
            mayCommit.complete(null);
            assertThat(recovered).succeedsWithin(Duration.ofMinutes(1));
            assertThat(outcome).isCompletedWithValue(TransactionSynchronization.STATUS_COMMITTED);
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
            var _ = orders.placeUntilLost(() -> {
                later.complete(new ContextPropagatingTaskDecorator().decorate(this::write));
                return new CompletableFuture<>();
            });
            awaitReturnOfTheMethod();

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
            await().until(() -> work.getNumberOfDependents() > 0);
            var _ = call.exceptionally(_ -> stock.reserveLater(this::write));

            Locking.lose("orders", locks);

            await().until(hasBegun::isDone);
            await().untilAsserted(() -> assertThat(work).isCancelled());
            mayCommit.complete(null);
            assertThatThrownBy(call::join).hasCauseInstanceOf(LockLostException.class);
        });
    }
}
