package io.distributedlock.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnLoss;
import io.distributedlock.aop.CancelledThroughAdviceTests.Retries;
import io.distributedlock.aop.HandedOverTests.AsyncAsUsual;
import io.distributedlock.aop.HandedOverTests.Database;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.support.ContextPropagatingTaskDecorator;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Advice inside the lock reacts to a cancellation with a fallback. Nothing may commit after the release. */
class CancelledFallbackTests {

    /** Like a circuit breaker, it runs the fallback even if its own future is already cancelled. */
    @Aspect
    static class Recovers {

        final CompletableFuture<Void> isCancelled = new CompletableFuture<>();
        volatile boolean isOpen;
        volatile boolean retries;
        volatile Supplier<CompletableFuture<String>> fallback = () -> CompletableFuture.completedFuture("later");

        @Around("execution(* *..CancelledFallbackTests.Orders.place*(..))")
        public Object recover(ProceedingJoinPoint call) {
            CompletableFuture<String> own = (isOpen
                            ? CompletableFuture.failedFuture(new IllegalStateException("open"))
                            : Retries.attempt(call))
                    .exceptionallyCompose(
                            failure -> retries ? Retries.attempt(call) : CompletableFuture.failedFuture(failure))
                    .thenApply(String::valueOf)
                    .exceptionallyCompose(failure -> fallback.get())
                    .copy();
            // Callbacks run in reverse order, so this one runs after the call has reacted.
            var unused = own.whenComplete((value, failure) -> {
                if (own.isCancelled()) {
                    isCancelled.complete(null);
                }
            });
            return own;
        }
    }

    static class Orders {

        @DistributedLock(name = "orders", minHoldTime = "10m")
        public CompletableFuture<String> place(Supplier<CompletableFuture<String>> work) {
            return work.get();
        }

        @DistributedLock(name = "orders", onLoss = OnLoss.INTERRUPT)
        public CompletableFuture<String> placeUntilLost(Supplier<CompletableFuture<String>> work) {
            return work.get();
        }

        @Async
        @DistributedLock(name = "orders", onLoss = OnLoss.INTERRUPT)
        public CompletableFuture<String> placeLater(CompletableFuture<String> work) {
            return work;
        }
    }

    private final CompletableFuture<Void> hasBegun = new CompletableFuture<>();
    private final CompletableFuture<Void> mayCommit = new CompletableFuture<>();
    private final CompletableFuture<Integer> outcome = new CompletableFuture<>();
    private LockManager locks;
    private TransactionTemplate transactions;
    private Recovers advice;
    private Orders orders;
    private Stock stock;

    private void inApplication(Runnable test) {
        Locking.application(Recovers.class, Database.class, AsyncAsUsual.class, Orders.class, Stock.class)
                .run(context -> {
                    locks = context.getBean(LockManager.class);
                    transactions = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
                    advice = context.getBean(Recovers.class);
                    orders = context.getBean(Orders.class);
                    stock = context.getBean(Stock.class);
                    test.run();
                });
    }

    private String write() {
        return transactions.execute(status -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int completion) {
                    outcome.complete(completion);
                }
            });
            hasBegun.complete(null);
            mayCommit.join();
            return "placed";
        });
    }

    private CompletableFuture<String> writeOnAnotherThread() {
        SimpleAsyncTaskExecutor executor = new SimpleAsyncTaskExecutor();
        executor.setTaskDecorator(new ContextPropagatingTaskDecorator());
        return CompletableFuture.supplyAsync(this::write, executor);
    }

    private CompletableFuture<String> pendingCall() {
        CompletableFuture<String> call = orders.place(CompletableFuture::new);
        awaitReturnOfTheMethod(call);
        return call;
    }

    /** One callback of the call cancels the wait for the lock, and a second one the work. */
    private static void awaitReturnOfTheMethod(CompletableFuture<String> call) {
        await().until(() -> call.getNumberOfDependents() > 1);
    }

    private void abort(CompletableFuture<String> call, boolean byLoss) {
        if (byLoss) {
            Locking.lose("orders", locks);
        } else {
            call.cancel(true);
        }
    }

    private void assertRollbackFreesTheLock() {
        mayCommit.complete(null);
        assertThat(outcome)
                .succeedsWithin(Duration.ofMinutes(1))
                .isEqualTo(TransactionSynchronization.STATUS_ROLLED_BACK);
        await().until(() -> Locking.isFree("orders", locks));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void methodsTransactionRollsBackAlthoughTheFallbackSucceeds(boolean byLoss) {
        CompletableFuture<Lease> lease = new CompletableFuture<>();
        inApplication(() -> {
            CompletableFuture<String> call = orders.placeUntilLost(() -> {
                lease.complete(locks.currentAll().get(0));
                return writeOnAnotherThread();
            });
            awaitReturnOfTheMethod(call);
            await().until(hasBegun::isDone);

            abort(call, byLoss);

            await().until(() -> Leases.isClosed(lease.join()));
            assertRollbackFreesTheLock();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fallbackRunsUnderTheLockAndRollsBack(boolean retries) {
        inApplication(() -> {
            advice.retries = retries;
            advice.fallback = this::writeOnAnotherThread;

            pendingCall().cancel(true);

            await().until(hasBegun::isDone);
            assertThat(locks.held()).hasSize(1);
            assertRollbackFreesTheLock();
        });
    }

    @Test
    void fallbackThatIsAlreadyRunningKeepsTheLock() {
        CompletableFuture<String> fallback = new CompletableFuture<>();
        inApplication(() -> {
            advice.fallback = () -> fallback;
            CompletableFuture<String> call =
                    orders.place(() -> CompletableFuture.failedFuture(new IllegalStateException()));
            awaitReturnOfTheMethod(call);

            call.cancel(true);

            assertThat(locks.held()).hasSize(1);
            fallback.complete("later");
            await().until(() -> Locking.isFree("orders", locks));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void runningFallbackKeepsTheLockAndRollsBackIfTheMethodHasReturnedNoFuture(boolean isOpen) {
        inApplication(() -> {
            advice.isOpen = isOpen;
            advice.fallback = this::writeOnAnotherThread;
            CompletableFuture<String> call = orders.place(() -> {
                throw new IllegalStateException();
            });
            awaitReturnOfTheMethod(call);
            await().until(hasBegun::isDone);

            call.cancel(true);

            await().during(Duration.ofMillis(200))
                    .untilAsserted(() -> assertThat(locks.held()).hasSize(1));
            assertRollbackFreesTheLock();
        });
    }

    @Test
    void transactionThatOutlivesTheMethodsFutureRollsBackWhileTheFallbackRuns() {
        CompletableFuture<String> fallback = new CompletableFuture<>();
        inApplication(() -> {
            advice.fallback = () -> fallback;
            CompletableFuture<String> call = orders.place(() -> {
                var unused = writeOnAnotherThread();
                return CompletableFuture.failedFuture(new TimeoutException());
            });
            awaitReturnOfTheMethod(call);
            await().until(hasBegun::isDone);

            call.cancel(true);
            mayCommit.complete(null);

            await().until(outcome::isDone);
            fallback.complete("later");
            assertRollbackFreesTheLock();
        });
    }

    enum Trigger {
        LOSS,
        CANCELLATION,
        OPEN_BREAKER
    }

    /** Loses the lock of a call with an asynchronous fallback. Returns the fallback's write, which has not begun. */
    private Runnable loseWithAFallbackOf(Trigger trigger) {
        CompletableFuture<Runnable> write = new CompletableFuture<>();
        advice.isOpen = trigger == Trigger.OPEN_BREAKER;
        advice.fallback = () -> {
            write.complete(new ContextPropagatingTaskDecorator().decorate(this::write));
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
            Runnable write = loseWithAFallbackOf(trigger);

            assertThatThrownBy(write::run).isInstanceOfAny(LockLostException.class, CancellationException.class);
            assertRollbackFreesTheLock();
        });
    }

    @Test
    @Tag("timing")
    void workThatAFallbackLeavesBehindCommitsAgainAMinuteAfterALoss() {
        inApplication(() -> {
            Runnable write = loseWithAFallbackOf(Trigger.LOSS);

            assertThatThrownBy(write::run).isInstanceOfAny(LockLostException.class, CancellationException.class);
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

    static class Stock {

        @DistributedLock(name = "orders", onLoss = OnLoss.INTERRUPT)
        public CompletableFuture<String> reserve(Supplier<CompletableFuture<String>> work) {
            return work.get();
        }

        @DistributedLock("audit")
        public String audit(Supplier<String> work) {
            return work.get();
        }

        @DistributedLock(name = "orders", waitTime = "1m")
        public String reserveLater(Supplier<String> work) {
            return work.get();
        }
    }

    /** The manual's advice for a fallback that writes: it belongs to the caller, and calls a locked method. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fallbackOfTheCallerCommitsUnderItsOwnLock(boolean byLoss) {
        inApplication(() -> {
            CompletableFuture<String> call = stock.reserve(CompletableFuture::new);
            awaitReturnOfTheMethod(call);
            CompletableFuture<String> recovered =
                    call.exceptionallyAsync(failure -> stock.reserveLater(this::write), new SimpleAsyncTaskExecutor());

            abort(call, byLoss);

            await().until(hasBegun::isDone);
            assertThat(Locking.isFree("orders", locks)).isFalse();
            mayCommit.complete(null);
            assertThat(recovered).succeedsWithin(Duration.ofMinutes(1));
            assertThat(outcome).isCompletedWithValue(TransactionSynchronization.STATUS_COMMITTED);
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

    /** The exception of the commit goes to a future that nobody reads. */
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    @ExtendWith(OutputCaptureExtension.class)
    @ResourceLock(Resources.GLOBAL)
    void refusedWriteIsLogged(boolean byLoss, boolean hasItsOwnLock, CapturedOutput output) {
        inApplication(() -> {
            abortWithFallback(byLoss, hasItsOwnLock ? () -> stock.audit(this::write) : this::write);

            assertRollbackFreesTheLock();
            assertThat(output).containsPattern("WARN.*Orders.place.* is rolled back.* blocking locked method");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @ExtendWith(OutputCaptureExtension.class)
    @ResourceLock(Resources.GLOBAL)
    void cancellationThatDropsNoWriteIsNotLogged(boolean isReadOnly, CapturedOutput output) {
        inApplication(() -> {
            transactions.setReadOnly(isReadOnly);

            abortWithFallback(false, isReadOnly ? this::write : () -> stock.reserveLater(this::write));

            assertThat(outcome)
                    .succeedsWithin(Duration.ofMinutes(1))
                    .isEqualTo(
                            isReadOnly
                                    ? TransactionSynchronization.STATUS_ROLLED_BACK
                                    : TransactionSynchronization.STATUS_COMMITTED);
            assertThat(output).doesNotContain("is rolled back");
        });
    }

    private void abortWithFallback(boolean byLoss, Supplier<String> fallback) {
        advice.fallback = () -> CompletableFuture.completedFuture(fallback.get());
        mayCommit.complete(null);
        CompletableFuture<String> call = orders.placeUntilLost(CompletableFuture::new);
        awaitReturnOfTheMethod(call);
        abort(call, byLoss);
    }

    @Test
    void workThatCompletesDespiteACancellationKeepsItsMinHoldTime() {
        inApplication(() -> {
            CompletableFuture<String> call = orders.place(() -> CompletableFuture.completedFuture(write()));
            await().until(hasBegun::isDone);

            call.cancel(true);
            mayCommit.complete(null);

            await().until(() -> locks.held().isEmpty());
            assertThat(outcome).isCompletedWithValue(TransactionSynchronization.STATUS_COMMITTED);
            assertThat(Locking.isFree("orders", locks)).isFalse();
        });
    }

    @Test
    void fallbackDoesNotJoinTheTransactionOfTheCallerThatCancels() {
        inApplication(() -> {
            advice.fallback = () -> CompletableFuture.completedFuture(write());
            mayCommit.complete(null);
            CompletableFuture<String> call = pendingCall();

            transactions.executeWithoutResult(status -> call.cancel(true));

            assertRollbackFreesTheLock();
        });
    }

    @Test
    @Tag("timing")
    @ExtendWith(OutputCaptureExtension.class)
    @ResourceLock(Resources.GLOBAL)
    void fallbackThatNeverEndsKeepsTheLockForOnlyAMinute(CapturedOutput output) {
        inApplication(() -> {
            advice.fallback = CompletableFuture::new;

            pendingCall().cancel(true);

            await().atMost(Duration.ofMinutes(2)).until(() -> Locking.isFree("orders", locks));
            assertThat(output).contains("was cancelled 60s ago");
        });
    }
}
