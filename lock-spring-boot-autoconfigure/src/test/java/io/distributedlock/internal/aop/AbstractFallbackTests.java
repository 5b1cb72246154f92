package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnLoss;
import io.distributedlock.internal.aop.CancelledThroughAdviceTests.Retries;
import io.distributedlock.internal.aop.HandedOverTests.AsyncAsUsual;
import io.distributedlock.internal.aop.HandedOverTests.Database;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.jspecify.annotations.Nullable;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.support.ContextPropagatingTaskDecorator;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An application whose locked methods have advice with a fallback inside their lock. */
abstract class AbstractFallbackTests {

    /** Like a circuit breaker, it runs the fallback even if its own future is already cancelled. */
    @Aspect
    static class Recovers {

        final CompletableFuture<Void> isCancelled = new CompletableFuture<>();
        volatile boolean isOpen;
        volatile @Nullable CompletableFuture<String> returned;
        volatile Supplier<CompletableFuture<String>> fallback = () -> CompletableFuture.completedFuture("later");

        @Around("execution(* *..AbstractFallbackTests.Orders.place*(..))")
        public Object recover(ProceedingJoinPoint call) {
            CompletableFuture<String> own = (isOpen
                            ? CompletableFuture.failedFuture(new IllegalStateException("open"))
                            : Retries.attempt(call))
                    .thenApply(String::valueOf)
                    .exceptionallyCompose(_ -> fallback.get())
                    .copy();
            // Callbacks run in reverse order, so this one runs after the call has reacted.
            var _ = own.whenComplete((_, _) -> {
                if (own.isCancelled()) {
                    isCancelled.complete(null);
                }
            });
            returned = own;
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

    final CompletableFuture<Void> hasBegun = new CompletableFuture<>();
    final CompletableFuture<Void> mayCommit = new CompletableFuture<>();
    final CompletableFuture<Integer> outcome = new CompletableFuture<>();
    LockManager locks;
    TransactionTemplate transactions;
    Recovers advice;
    Orders orders;
    Stock stock;

    void inApplication(Runnable test) {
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

    String write() {
        return transactions.execute(_ -> {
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

    CompletableFuture<String> writeOnAnotherThread() {
        SimpleAsyncTaskExecutor executor = new SimpleAsyncTaskExecutor();
        executor.setTaskDecorator(new ContextPropagatingTaskDecorator());
        return CompletableFuture.supplyAsync(this::write, executor);
    }

    /** The advice's future has one callback of its own, and then gets that of the call. */
    void awaitReturnOfTheMethod() {
        await().until(() -> advice.returned, own -> own != null && own.getNumberOfDependents() > 1);
    }

    static void assertStaysHeld(LockManager locks) {
        await().during(Duration.ofMillis(200))
                .untilAsserted(() -> assertThat(locks.held()).hasSize(1));
    }

    void assertRollbackFreesTheLock() {
        mayCommit.complete(null);
        assertThat(outcome)
                .succeedsWithin(Duration.ofMinutes(1))
                .isEqualTo(TransactionSynchronization.STATUS_ROLLED_BACK);
        await().until(() -> Locking.isFree("orders", locks));
    }
}
