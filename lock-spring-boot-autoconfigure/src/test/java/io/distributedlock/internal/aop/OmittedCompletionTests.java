package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.Throughout;
import io.distributedlock.annotation.DistributedLock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.Ordered;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Reactive transactions whose end Spring reports to no callback or listener. */
@Tag("integrations")
@Isolated // a cancelled call also waits for the commits of other tests
class OmittedCompletionTests {

    private static final Duration SOON = Duration.ofSeconds(30);

    static class Orders {
        @DistributedLock("item:#{#item}")
        public Mono<Void> reserve(int item) {
            return Mono.empty();
        }

        @DistributedLock("order")
        public <T> Mono<T> locked(Supplier<Mono<T>> work) {
            return work.get();
        }
    }

    private record Fixture(Orders orders, LockManager locks, R2dbcTransactionManager transactions) {

        Mono<Void> inTransaction(Mono<?> work) {
            TransactionDefinition own =
                    new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            return TransactionalOperator.create(transactions, own)
                    .transactional(work)
                    .then();
        }

        Mono<Void> lockAndThen(Mono<Void> work) {
            return inTransaction(orders.locked(Mono::empty).then(work));
        }

        boolean isHeld() {
            return !locks.held().isEmpty();
        }
    }

    private static void with(Consumer<Fixture> test) {
        Locking.application(ReactiveTransactionTests.Database.class, Orders.class)
                .run(context -> test.accept(new Fixture(
                        context.getBean(Orders.class),
                        context.getBean(LockManager.class),
                        context.getBean(R2dbcTransactionManager.class))));
    }

    private static Mono<Void> register(Mono<Void> beforeCommit, Mono<Void> afterCommit) {
        return TransactionSynchronizationManager.forCurrentTransaction()
                .doOnNext(active -> active.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public Mono<Void> beforeCommit(boolean readOnly) {
                        return beforeCommit;
                    }

                    @Override
                    public Mono<Void> afterCommit() {
                        return afterCommit;
                    }
                }))
                .then();
    }

    private static Mono<Void> brokerIsDown() {
        return Mono.error(new UnsupportedOperationException("The broker is down"));
    }

    @Test
    void failedAfterCommitCallbackReleasesTheLockBeforeTheCallerSeesTheFailure() {
        with(at -> {
            Mono<Void> failing = register(Mono.empty(), brokerIsDown());
            for (Mono<Void> transaction :
                    List.of(at.lockAndThen(failing), at.inTransaction(failing.then(at.orders.locked(Mono::empty))))) {
                StepVerifier.create(transaction).expectError().verify(SOON);

                assertThat(at.isHeld()).isFalse();
            }
        });
    }

    @Test
    void checkedExceptionBeforeTheCommitReleasesTheLock() {
        with(at -> {
            Mono<Void> failing = register(Mono.error(new TimeoutException()), Mono.empty());
            StepVerifier.create(at.inTransaction(failing.then(at.orders.locked(Mono::empty))))
                    .expectError(TimeoutException.class)
                    .verify(SOON);

            await().atMost(SOON).until(() -> !at.isHeld());
        });
    }

    /** Each callback outlasts several polls, both inside and after a transaction of its own. */
    @Test
    void slowCallbacksWithTheirOwnTransactionsKeepTheLock() {
        with(at -> {
            List<Boolean> held = new CopyOnWriteArrayList<>();
            Mono<Void> slow = Mono.delay(Duration.ofMillis(1100))
                    .doOnNext(_ -> held.add(at.isHeld()))
                    .then();
            TransactionDefinition none =
                    new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
            Mono<Void> suspending =
                    TransactionalOperator.create(at.transactions, none).transactional(slow);

            StepVerifier.create(at.lockAndThen(
                            register(suspending, at.inTransaction(Mono.empty()).then(slow))))
                    .expectComplete()
                    .verify(SOON);

            assertThat(held).containsExactly(true, true);
            assertThat(at.isHeld()).isFalse();
        });
    }

    @Test
    void callbackThatFailsAfterACancellationEndsTheWaitForTheCommit() {
        with(at -> {
            CompletableFuture<Void> broker = new CompletableFuture<>();
            Disposable call = at.orders
                    .locked(() -> at.inTransaction(register(Mono.empty(), Mono.fromFuture(broker, true))))
                    .subscribe();
            await().atMost(SOON).until(() -> broker.getNumberOfDependents() > 0);
            call.dispose();
            Throughout.check(
                    Duration.ofMillis(300), () -> assertThat(at.isHeld()).isTrue());

            broker.completeExceptionally(new UnsupportedOperationException("The broker is down"));

            await().atMost(SOON).until(() -> !at.isHeld());
        });
    }

    @Test
    void noteIsAcceptedAfterAFailedCallback() {
        with(at -> {
            List<Object> kept = new CopyOnWriteArrayList<>(); // or a garbage collection would hide the fault
            Mono<Void> failing = TransactionalOperator.create(at.transactions)
                    .execute(status -> register(Mono.empty(), brokerIsDown()).doFirst(() -> kept.add(status)))
                    .then();
            Mono<Object> call = at.orders.locked(() -> {
                Lease lease = at.locks.current("order").orElseThrow();
                return failing.onErrorComplete().then(Mono.fromRunnable(() -> lease.leaveNote("sold")));
            });

            StepVerifier.create(call).expectComplete().verify(SOON);

            assertThat(kept).hasSize(1);
            assertThat(at.locks.inspect("order").note().text()).isEqualTo("sold");
        });
    }

    @Test
    void lockedCallsDoNotSortTheCallbacksOfTheirTransaction() {
        AtomicInteger comparisons = new AtomicInteger();
        class Counting implements TransactionSynchronization, Ordered {
            @Override
            public int getOrder() {
                comparisons.incrementAndGet();
                return 0;
            }
        }
        with(at -> at.inTransaction(TransactionSynchronizationManager.forCurrentTransaction()
                        .doOnNext(active -> active.registerSynchronization(new Counting()))
                        .thenMany(Flux.range(0, 20).flatMap(at.orders::reserve))
                        .then(Mono.fromRunnable(() -> assertThat(comparisons).hasValue(0))))
                .block(SOON));
    }

    private static final class EarlyTimeout implements TransactionSynchronization, Ordered {
        @Override
        public int getOrder() {
            return -1;
        }

        @Override
        public Mono<Void> beforeCommit(boolean readOnly) {
            return Mono.error(new TimeoutException());
        }
    }

    @Test
    void checkedExceptionOfAnEarlyCallbackReleasesTheLockAfterASuspension() {
        with(at -> {
            Mono<Void> work = TransactionSynchronizationManager.forCurrentTransaction()
                    .doOnNext(active -> active.registerSynchronization(new EarlyTimeout()))
                    .then(at.inTransaction(Mono.empty()));

            StepVerifier.create(at.lockAndThen(work))
                    .expectError(TimeoutException.class)
                    .verify(SOON);

            await().atMost(SOON).until(() -> !at.isHeld());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noteIsAcceptedAfterATransactionAroundAReentry(boolean callbackFails) {
        with(at -> {
            Mono<Void> transaction =
                    at.lockAndThen(register(Mono.empty(), callbackFails ? brokerIsDown() : Mono.empty()));

            at.orders
                    .locked(() -> {
                        Lease lease = at.locks.current("order").orElseThrow();
                        return transaction.onErrorComplete().then(Mono.fromRunnable(() -> lease.leaveNote("sold")));
                    })
                    .block(SOON);

            assertThat(at.locks.inspect("order").note().text()).isEqualTo("sold");
        });
    }
}
