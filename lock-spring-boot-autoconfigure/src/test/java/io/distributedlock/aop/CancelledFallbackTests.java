package io.distributedlock.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnLoss;
import io.distributedlock.aop.CancelledThroughAdviceTests.Retries;
import io.distributedlock.aop.HandedOverTests.Database;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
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
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.support.ContextPropagatingTaskDecorator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Advice inside the lock reacts to a cancellation with a fallback. Nothing may commit after the release. */
class CancelledFallbackTests {

    /** Like a circuit breaker, it runs the fallback even if its own future is already cancelled. */
    @Aspect
    static class Recovers {

        volatile boolean isOpen;
        volatile boolean retries;
        volatile Supplier<CompletableFuture<String>> fallback = () -> CompletableFuture.completedFuture("later");

        @Around("execution(* *..CancelledFallbackTests.Orders.place*(..))")
        public Object recover(ProceedingJoinPoint call) {
            return (isOpen ? CompletableFuture.failedFuture(new IllegalStateException("open")) : Retries.attempt(call))
                    .exceptionallyCompose(
                            failure -> retries ? Retries.attempt(call) : CompletableFuture.failedFuture(failure))
                    .thenApply(String::valueOf)
                    .exceptionallyCompose(failure -> fallback.get())
                    .copy();
        }
    }

    static class Orders {

        @DistributedLock(name = "orders", minHoldTime = "10m")
        public CompletableFuture<String> place(Supplier<CompletableFuture<String>> work) {
            return work.get();
        }

        @DistributedLock(name = "orders", onLoss = OnLoss.INTERRUPT)
        public CompletableFuture<String> placeUntilLost() {
            return new CompletableFuture<>();
        }
    }

    private final CompletableFuture<Void> hasBegun = new CompletableFuture<>();
    private final CompletableFuture<Void> mayCommit = new CompletableFuture<>();
    private final CompletableFuture<Integer> outcome = new CompletableFuture<>();
    private LockManager locks;
    private TransactionTemplate transactions;
    private Recovers advice;
    private Orders orders;

    private void inApplication(Runnable test) {
        Locking.application(Recovers.class, Database.class, Orders.class).run(context -> {
            locks = context.getBean(LockManager.class);
            transactions = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            advice = context.getBean(Recovers.class);
            orders = context.getBean(Orders.class);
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

    private void assertRollbackFreesTheLock() {
        mayCommit.complete(null);
        assertThat(outcome)
                .succeedsWithin(Duration.ofMinutes(1))
                .isEqualTo(TransactionSynchronization.STATUS_ROLLED_BACK);
        await().until(() -> Locking.isFree("orders", locks));
    }

    @Test
    void methodsTransactionRollsBackAlthoughTheFallbackSucceeds() {
        inApplication(() -> {
            CompletableFuture<String> call = orders.place(this::writeOnAnotherThread);
            await().until(hasBegun::isDone);

            call.cancel(true);

            await().until(() -> locks.held().isEmpty());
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

    @Test
    void fallbackOfACancellationRollsBackAfterALoss() {
        CompletableFuture<CompletableFuture<Void>> fallback = new CompletableFuture<>();
        inApplication(() -> {
            advice.fallback = () -> {
                CompletableFuture<Void> mayBegin = new CompletableFuture<>();
                Runnable later = new ContextPropagatingTaskDecorator().decorate(this::write);
                fallback.complete(mayBegin);
                return mayBegin.thenRunAsync(later, new SimpleAsyncTaskExecutor())
                        .thenApply(written -> "later");
            };
            CompletableFuture<String> call = orders.placeUntilLost();
            awaitReturnOfTheMethod(call);
            call.cancel(true);
            await().until(fallback::isDone);

            Locking.lose("orders", locks);

            // The loss is handled on another thread, and nothing shows that it has changed nothing.
            await().pollDelay(Duration.ofMillis(300))
                    .until(() -> fallback.join().complete(null));
            assertRollbackFreesTheLock();
        });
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
