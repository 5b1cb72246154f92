package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockListener;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Fencing;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.annotation.OnLoss;
import io.r2dbc.h2.H2ConnectionFactory;
import io.r2dbc.h2.H2ConnectionOption;
import io.r2dbc.spi.ConnectionFactory;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Reactive transactions inside and around locked methods. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("integrations")
class ReactiveTransactionTests {

    private static final Duration SOON = Duration.ofSeconds(30);

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    static class Database {

        @Bean
        ConnectionFactory connections() {
            return H2ConnectionFactory.inMemory(
                    UUID.randomUUID().toString(), "sa", "", Map.of(H2ConnectionOption.DB_CLOSE_DELAY, "-1"));
        }

        @Bean
        R2dbcTransactionManager transactions(ConnectionFactory connections) {
            return new R2dbcTransactionManager(connections);
        }

        @Bean
        DatabaseClient database(ConnectionFactory connections) {
            DatabaseClient client = DatabaseClient.create(connections);
            client.sql("create table sold (id bigint)").then().block(SOON);
            return client;
        }

        @Bean
        CommitListener listener() {
            return new CommitListener();
        }
    }

    static class CommitListener implements LockListener {

        final AtomicInteger lostAfterCommit = new AtomicInteger();

        @Override
        public void lostAfterCommit(LockRequest request, LockLostException lost) {
            lostAfterCommit.incrementAndGet();
        }
    }

    static class Shop {

        @Autowired
        DatabaseClient database;

        @Autowired
        LockManager locks;

        @Autowired
        ReactiveTransactionManager transactions;

        DatabaseClient database() {
            return database;
        }

        private Mono<Void> insert() {
            return database.sql("insert into sold values (1)").then();
        }

        private Mono<Void> insertAndLose() {
            return insert().then(Mono.fromRunnable(() -> Locking.lose("order:1", locks)));
        }

        @Transactional
        @DistributedLock("order:1")
        public Mono<Void> sell() {
            return insert();
        }

        @Transactional
        @DistributedLock("order:1")
        public Mono<Void> sellTooSlowly() {
            return insertAndLose();
        }

        @Transactional
        @DistributedLock(value = "order:1", onLoss = OnLoss.IGNORE)
        public Mono<Void> sellIgnoringLoss() {
            return insertAndLose();
        }

        @DistributedLock("order:1")
        public Mono<Void> sellByOperator() {
            return TransactionalOperator.create(transactions).transactional(insertAndLose());
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        @DistributedLock("order:1")
        public Mono<Void> sellInNewTransaction() {
            return insert();
        }

        @DistributedLock("order:1")
        public Mono<Void> sellInOuter() {
            return insert();
        }

        @DistributedLock(name = "order:1", minHoldTime = "1h")
        public Mono<Void> submit() {
            return insert();
        }

        @Transactional
        @DistributedLock(name = "order:1", guarantee = Guarantee.CORRECTNESS, fencing = Fencing.MANUAL)
        public Mono<Void> sellUnfenced() {
            return insert();
        }

        @DistributedLock(value = "order:1", onLoss = OnLoss.IGNORE)
        public Mono<String> noteInAndAfterTransaction() {
            Lease lease = locks.current("order:1").orElseThrow();
            Mono<Void> note = Mono.fromRunnable(() -> lease.leaveNote("sold"));
            TransactionalOperator operator = TransactionalOperator.create(transactions);
            return operator.transactional(insert().then(note))
                    .then(Mono.just("accepted"))
                    .onErrorResume(IllegalStateException.class, refusal -> Mono.just(refusal.getMessage()))
                    .delayUntil(_ -> operator.transactional(insert()).then(note));
        }

        @DistributedLock("order:1")
        public Mono<Void> note() {
            return Mono.fromRunnable(
                    () -> locks.current("order:1").orElseThrow().leaveNote("sold"));
        }

        @DistributedLock(value = "order:1", onLoss = OnLoss.IGNORE)
        public Mono<Void> sellInOuterIgnoringLoss() {
            return insert();
        }
    }

    static class Outer {

        @Autowired
        Shop shop;

        @Autowired
        LockManager locks;

        @Transactional
        public Mono<Integer> around(boolean requiresNew) {
            return (requiresNew ? shop.sellInNewTransaction() : shop.sellInOuter())
                    .then(Mono.fromSupplier(() -> locks.held().size()));
        }

        final AtomicInteger heldAtCompletion = new AtomicInteger();

        @Transactional
        public Mono<Void> withLaterCallback() {
            return shop.sell()
                    .then(TransactionSynchronizationManager.forCurrentTransaction())
                    .doOnNext(active -> active.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public Mono<Void> afterCompletion(int status) {
                            return Mono.fromRunnable(
                                    () -> heldAtCompletion.set(locks.held().size()));
                        }
                    }))
                    .then();
        }

        public int heldAtCompletion() {
            return heldAtCompletion.get();
        }

        @Transactional
        public Mono<Void> tooSlow() {
            return shop.sellInOuter().then(Mono.fromRunnable(() -> Locking.lose("order:1", locks)));
        }

        @Transactional
        public Mono<Void> tooSlowIgnoringLoss() {
            return shop.sellInOuterIgnoringLoss().then(Mono.fromRunnable(() -> Locking.lose("order:1", locks)));
        }
    }

    private record Fixture(
            Shop shop, Outer outer, LockManager locks, CommitListener listener, R2dbcTransactionManager transactions) {

        long sold() {
            Long count = shop.database()
                    .sql("select count(*) from sold")
                    .map(row -> row.get(0, Long.class))
                    .one()
                    .block(SOON);
            return count == null ? -1 : count;
        }
    }

    private static void with(Consumer<Fixture> test) {
        Locking.application(Database.class, Shop.class, Outer.class)
                .run(context -> test.accept(new Fixture(
                        context.getBean(Shop.class),
                        context.getBean(Outer.class),
                        context.getBean(LockManager.class),
                        context.getBean(CommitListener.class),
                        context.getBean(R2dbcTransactionManager.class))));
    }

    @Test
    void noteIsRefusedWhileATransactionIsOpen() {
        with(at -> {
            String refusal = "Cannot leave a note of lock 'order:1' while a reactive transaction is open";
            StepVerifier.create(TransactionalOperator.create(at.transactions())
                            .transactional(at.shop().note()))
                    .expectErrorSatisfies(failure -> assertThat(failure).hasMessageStartingWith(refusal))
                    .verify(SOON);
            assertThat(at.locks().inspect("order:1").note()).isNull();

            assertThat(at.shop().noteInAndAfterTransaction().block(SOON)).startsWith(refusal);
            assertThat(at.sold()).isEqualTo(1);
            assertThat(at.locks().inspect("order:1").note().text()).isEqualTo("sold");
        });
    }

    @Test
    void lockIsHeldUntilTheTransactionHasCommitted() {
        with(at -> {
            AtomicInteger heldAtCommit = new AtomicInteger();
            at.transactions().addListener(new TransactionExecutionListener() {
                @Override
                public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
                    heldAtCommit.set(at.locks().held().size());
                }
            });
            StepVerifier.create(at.shop().sell()).expectComplete().verify(SOON);
            assertThat(heldAtCommit).hasValue(1);
            assertThat(at.locks().held()).isEmpty();
            assertThat(at.sold()).isEqualTo(1);
        });
    }

    @Test
    void lossRollsBackATransactionThatBeganUnderTheLock() {
        with(at -> {
            StepVerifier.create(at.shop().sellTooSlowly())
                    .expectError(LockLostException.class)
                    .verify(SOON);
            assertThat(at.sold()).isZero();
            StepVerifier.create(at.shop().sellByOperator())
                    .expectError(LockLostException.class)
                    .verify(SOON);
            assertThat(at.sold()).isZero();
        });
    }

    @Test
    void ignoredLossDoesNotRollBack() {
        with(at -> {
            StepVerifier.create(at.shop().sellIgnoringLoss()).expectComplete().verify(SOON);
            assertThat(at.sold()).isEqualTo(1);
        });
    }

    @Test
    void lossAfterTheCommitIsReportedAndNotThrown() {
        with(at -> {
            at.transactions().addListener(new TransactionExecutionListener() {
                @Override
                public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
                    Locking.lose("order:1", at.locks());
                }
            });
            StepVerifier.create(at.shop().sell()).expectComplete().verify(SOON);
            assertThat(at.listener().lostAfterCommit).hasValue(1);
            assertThat(at.sold()).isEqualTo(1);
        });
    }

    @Test
    void lockIsKeptUntilASurroundingTransactionHasCompleted() {
        with(at -> {
            StepVerifier.create(at.outer().around(false))
                    .expectNext(1)
                    .expectComplete()
                    .verify(SOON);
            await().untilAsserted(() -> assertThat(at.locks().held()).isEmpty());
            assertThat(at.sold()).isEqualTo(1);
        });
    }

    @Test
    void callbackThatIsRegisteredAfterTheCallRunsUnderItsLock() {
        with(at -> {
            StepVerifier.create(at.outer().withLaterCallback()).expectComplete().verify(SOON);
            assertThat(at.outer().heldAtCompletion()).isEqualTo(1);
        });
    }

    @Test
    void methodWithItsOwnTransactionReleasesTheLockAtItsEnd() {
        with(at -> StepVerifier.create(at.outer().around(true))
                .expectNext(0)
                .expectComplete()
                .verify(SOON));
    }

    @Test
    void lossRollsBackASurroundingTransaction() {
        with(at -> {
            StepVerifier.create(at.outer().tooSlow())
                    .expectError(LockLostException.class)
                    .verify(SOON);
            assertThat(at.sold()).isZero();
        });
    }

    @Test
    void ignoredLossDoesNotRollBackASurroundingTransaction() {
        with(at -> {
            StepVerifier.create(at.outer().tooSlowIgnoringLoss())
                    .expectComplete()
                    .verify(SOON);
            assertThat(at.sold()).isEqualTo(1);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyARollbackWaivesTheMinHoldTime(boolean rollsBack) {
        with(at -> {
            TransactionalOperator.create(at.transactions())
                    .execute(status -> {
                        if (rollsBack) {
                            status.setRollbackOnly();
                        }
                        return at.shop().submit();
                    })
                    .blockLast(SOON);

            assertThat(Locking.isFree("order:1", at.locks())).isEqualTo(rollsBack);
        });
    }

    @Test
    void manualFencingRollsBackIfTheMethodEntersNoFence() {
        with(at -> {
            assertThatThrownBy(() -> at.shop().sellUnfenced().block(SOON)).hasMessageContaining("has entered no fence");
            assertThat(at.sold()).isZero();
        });
    }

    @Test
    void noteIsRefusedInASecondContextThatSharesTheTransactionManager() {
        with(at -> Locking.application()
                .withBean(R2dbcTransactionManager.class, at::transactions)
                .run(second -> {
                    try (Lease lease = second.getBean(LockManager.class).acquire(LockRequest.of("order:1"))) {
                        Mono<Void> note = TransactionalOperator.create(at.transactions())
                                .transactional(Mono.fromRunnable(() -> lease.leaveNote("sold")));

                        assertThatThrownBy(() -> note.block(SOON))
                                .hasMessageContaining("while a reactive transaction is open");
                    }
                }));
    }
}
