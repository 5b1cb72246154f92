package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** When a cancelled call gives up its lock, and what happens to its transactions. */
@Isolated // a cancelled call also waits for the commits of other tests
class CancelledCallTests {

    private static final Duration SOON = Duration.ofSeconds(30);

    static class Orders {
        @DistributedLock(name = "order", minHoldTime = "1h")
        public <T> Flux<T> stream(Supplier<Flux<T>> work) {
            return work.get();
        }

        @DistributedLock("order")
        public <T> CompletableFuture<T> future(Supplier<CompletableFuture<T>> work) {
            return work.get();
        }

        @DistributedLock("customer")
        public void blocking(Runnable work) {
            work.run();
        }
    }

    private final Pause pause = new Pause();

    @Test
    void lockIsKeptUntilTheMethodReturnsAndNotForItsMinHoldTime() {
        Locking.application(Orders.class).run(context -> {
            LockManager locks = context.getBean(LockManager.class);
            Disposable call = context.getBean(Orders.class).stream(() -> {
                        pause.run();
                        return Flux.never();
                    })
                    .subscribe();
            try (pause) {
                pause.awaitArrival();

                call.dispose();

                assertThat(Locking.isFree("order", locks)).isFalse();
            }
            await().atMost(SOON).until(() -> Locking.isFree("order", locks));
        });
    }

    @Test
    void busySubscriberDoesNotKeepTheLock() {
        Locking.application(Orders.class).run(context -> {
            Disposable call =
                    context.getBean(Orders.class).stream(() -> Flux.just(1, 2)).subscribe(_ -> pause.run());
            try (pause) {
                pause.awaitArrival();

                call.dispose();

                await().atMost(SOON).until(() -> Locking.isFree("order", context.getBean(LockManager.class)));
            }
        });
    }

    @Test
    @Tag("integrations")
    void transactionThatOutlivesTheCancellationRollsBack() {
        Locking.application(Orders.class, ReactiveTransactionTests.Database.class)
                .run(context -> {
                    DatabaseClient database = context.getBean(DatabaseClient.class);
                    Sinks.Empty<Void> payment = Sinks.empty();
                    Mono<Void> sale = TransactionalOperator.create(context.getBean(ReactiveTransactionManager.class))
                            .transactional(database.sql("insert into sold values (1)")
                                    .then()
                                    .then(payment.asMono()))
                            .cache();
                    Disposable call =
                            context.getBean(Orders.class).stream(sale::flux).subscribe();
                    await().atMost(SOON).until(() -> payment.currentSubscriberCount() == 1);

                    call.dispose();
                    await().atMost(SOON).until(() -> Locking.isFree("order", context.getBean(LockManager.class)));
                    payment.tryEmitEmpty().orThrow();

                    assertThatThrownBy(() -> sale.block(SOON)).isInstanceOf(CancellationException.class);
                    assertThat(database.sql("select id from sold")
                                    .fetch()
                                    .all()
                                    .collectList()
                                    .block(SOON))
                            .isEmpty();
                });
    }

    @Test
    void blockingMethodDoesNotWaitForTheCommitOfACallThatItAbandons() {
        NoTransactions slowCommits = new NoTransactions() {
            @Override
            protected void doCommit(DefaultTransactionStatus status) {
                pause.run();
            }
        };
        Locking.application(Orders.class)
                .withBean(NoTransactions.class, () -> slowCommits)
                .run(context -> {
                    Orders orders = context.getBean(Orders.class);
                    Runnable abandon = () -> {
                        var call = orders.future(() -> new TransactionTemplate(slowCommits)
                                .execute(_ -> CompletableFuture.completedFuture("sold")));
                        pause.awaitArrival();
                        call.cancel(true);
                    };
                    try (pause) {
                        assertThat(CompletableFuture.runAsync(
                                        () -> orders.blocking(abandon), task -> new Thread(task).start()))
                                .succeedsWithin(SOON);
                        assertThat(Locking.isFree("order", context.getBean(LockManager.class)))
                                .isFalse();
                    }
                });
    }
}
