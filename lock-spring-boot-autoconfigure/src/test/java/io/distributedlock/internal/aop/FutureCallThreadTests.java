package io.distributedlock.internal.aop;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnLoss;
import io.micrometer.context.ContextRegistry;
import io.micrometer.context.ThreadLocalAccessor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** The threads on which methods that return a future run. */
@Isolated
class FutureCallThreadTests {

    private static final int MANY = 80;

    static class Orders {

        final AtomicInteger calls = new AtomicInteger();

        @Autowired
        Stock stock;

        int calls() {
            return calls.get();
        }

        @DistributedLock(name = "order:1", minHoldTime = "1h")
        public CompletableFuture<String> ship() {
            calls.incrementAndGet();
            return CompletableFuture.completedFuture("shipped");
        }

        @DistributedLock("order:1")
        public CompletionStage<String> minimal() {
            return CompletableFuture.completedStage("shipped");
        }

        @DistributedLock("order:1")
        public CompletableFuture<String> describeThread() {
            boolean inTransaction = TransactionSynchronizationManager.isActualTransactionActive();
            return CompletableFuture.completedFuture(
                    Thread.currentThread().getName() + (inTransaction ? " in a transaction" : ""));
        }

        @DistributedLock(value = "order:1", onLoss = OnLoss.INTERRUPT)
        public CompletableFuture<String> blocking() throws InterruptedException {
            calls.incrementAndGet();
            new CountDownLatch(1).await();
            return CompletableFuture.completedFuture("never");
        }

        @DistributedLock("order:#{#id}")
        public CompletableFuture<String> joining(int id) {
            // Waits on a latch, as most blocking code does. A ForkJoinPool would only notice a join().
            return CompletableFuture.completedFuture(
                    Mono.fromFuture(stock.reserve(id)).block());
        }
    }

    static class Stock {

        @DistributedLock(value = "stock:#{#id}", waitTime = "30s")
        public CompletableFuture<String> reserve(int id) {
            return CompletableFuture.completedFuture("reserved " + id);
        }
    }

    private record Fixture(Orders orders, LockManager locks) {

        void awaitFree() {
            await().untilAsserted(() -> assertThat(locks.held()).isEmpty());
            await().until(() -> Locking.isFree("order:1", locks));
        }
    }

    private static void with(ThrowingConsumer<Fixture> test) {
        Locking.application(Orders.class, Stock.class)
                .run(context ->
                        test.accept(new Fixture(context.getBean(Orders.class), context.getBean(LockManager.class))));
    }

    /** Registers a value that the calling thread propagates while the test runs. */
    private static void carrying(Runnable whenRestored, Runnable test) {
        Thread caller = Thread.currentThread();
        ContextRegistry.getInstance().registerThreadLocalAccessor(new ThreadLocalAccessor<String>() {
            @Override
            public Object key() {
                return "test.carried";
            }

            @Override
            public String getValue() {
                return Thread.currentThread() == caller ? "value" : null;
            }

            @Override
            public void setValue(String value) {
                whenRestored.run();
            }

            @Override
            public void setValue() {}

            @Override
            public void restore(String value) {}
        });
        try {
            test.run();
        } finally {
            ContextRegistry.getInstance().removeThreadLocalAccessor("test.carried");
        }
    }

    @Test
    void methodNeverRunsOnTheThreadOrInTheTransactionOfItsCaller() {
        with(at -> {
            TransactionTemplate around = new TransactionTemplate(new NoTransactions());
            for (int i = 0; i < 200; i++) {
                assertThat(around.<String>execute(
                                _ -> at.orders().describeThread().join()))
                        .matches("lock-call(back)?-\\d+");
            }
        });
    }

    @Test
    void blockingMethodIsInterruptedWhenTheLockIsLost() {
        with(at -> {
            CompletableFuture<String> result = at.orders().blocking();
            await().until(() -> at.orders().calls() == 1);
            Locking.lose("order:1", at.locks());
            assertThat(result)
                    .failsWithin(30, SECONDS)
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOf(LockLostException.class)
                    .withMessageContaining("was interrupted because of it");
            at.awaitFree();
        });
    }

    @Test
    void anyNumberOfMethodsMayWaitForOtherLockedFutures() {
        with(at -> {
            List<Lease> others = IntStream.range(0, MANY)
                    .mapToObj(id -> Locking.anotherHolderOf("stock:" + id, at.locks()))
                    .toList();
            CompletableFuture<?>[] results =
                    IntStream.range(0, MANY).mapToObj(at.orders()::joining).toArray(CompletableFuture[]::new);
            await().until(() -> at.locks().waiting().size() == MANY);
            others.forEach(Lease::close);
            assertThat(CompletableFuture.allOf(results)).succeedsWithin(30, SECONDS);
        });
    }

    @Test
    void lockIsReleasedAfterAMinimalStage() {
        with(at -> {
            assertThat(at.orders().minimal().toCompletableFuture())
                    .succeedsWithin(30, SECONDS)
                    .isEqualTo("shipped");
            assertThat(at.locks().held()).isEmpty();
        });
    }

    @Test
    void methodDoesNotRunIfTheCallerContextCannotBeRestored() {
        carrying(
                () -> {
                    throw new IllegalStateException("no trace");
                },
                () -> with(at -> {
                    CompletableFuture<String> result = at.orders().ship();
                    assertThatThrownBy(() -> result.get(30, SECONDS)).hasRootCauseMessage("no trace");
                    at.awaitFree();
                    assertThat(at.orders().calls()).isZero();
                }));
    }

    @Test
    void methodDoesNotRunIfItsFutureIsAlreadyCompleted() {
        CountDownLatch granted = new CountDownLatch(1);
        CountDownLatch completed = new CountDownLatch(1);
        carrying(
                () -> {
                    granted.countDown();
                    try {
                        assertThat(completed.await(30, SECONDS)).isTrue();
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                },
                () -> with(at -> {
                    CompletableFuture<String> result = at.orders().ship();
                    await().until(() -> granted.getCount() == 0);
                    assertThat(at.locks().held()).hasSize(1);
                    result.complete("shipped by another");
                    completed.countDown();
                    at.awaitFree();
                    assertThat(at.orders().calls()).isZero();
                }));
    }

    @Test
    void resultArrivesIfTheCallerContextCanNoLongerBeRestored() {
        with(at -> carrying(
                () -> {
                    if (at.orders().calls() > 0) {
                        Thread.currentThread().setUncaughtExceptionHandler((_, _) -> {});
                        throw new IllegalStateException("no trace");
                    }
                },
                () -> assertThat(at.orders().ship()).succeedsWithin(30, SECONDS).isEqualTo("shipped")));
    }
}
