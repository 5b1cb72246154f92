package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A method that returns a future runs on another thread, so it cannot join its caller's transaction. */
class FutureInTransactionTests {

    private static final Duration SOON = Duration.ofSeconds(30);

    @DistributedLock(name = "order", waitTime = "1m")
    static class Orders {

        @Transactional
        public CompletableFuture<String> joining(Supplier<CompletableFuture<String>> work) {
            return work.get();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public CompletableFuture<String> separately() {
            return done();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public CompletableFuture<String> recursive(Orders self, int depth) {
            return depth == 0 ? done() : self.recursive(self, depth - 1);
        }

        @Transactional(readOnly = true)
        public CompletableFuture<String> reading() {
            return done();
        }

        public CompletableFuture<String> plain() {
            return done();
        }
    }

    @EnableTransactionManagement(order = 0)
    static class TransactionsFirst {}

    private Orders orders;
    private LockManager locks;
    private TransactionTemplate transactions;

    private static CompletableFuture<String> done() {
        return CompletableFuture.completedFuture("done");
    }

    private void inApplication(Runnable test) {
        Locking.application(HandedOverTests.Database.class, Orders.class).run(context -> {
            orders = context.getBean(Orders.class);
            locks = context.getBean(LockManager.class);
            transactions = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            test.run();
        });
    }

    private void assertIsRefused() {
        assertThatIllegalStateException()
                .isThrownBy(() -> orders.joining(FutureInTransactionTests::done))
                .withMessageContainingAll("Orders.joining", "was not run", "REQUIRES_NEW");
    }

    @Test
    void methodThatWouldCommitOnItsOwnIsRefused() {
        inApplication(() -> transactions.executeWithoutResult(_ -> {
            assertIsRefused();
            assertThat(locks.held()).isEmpty();
        }));
    }

    @Test
    void methodWithANewTransactionMayCallItself() {
        inApplication(() -> assertThat(orders.recursive(orders, 2)).succeedsWithin(SOON));
    }

    @Test
    void methodWhoseOwnTransactionBeginsOutsideTheLockIsRefused() {
        Locking.application(TransactionsFirst.class, Orders.class)
                .withBean(NoTransactions.class)
                .run(context -> assertThatIllegalStateException()
                        .isThrownBy(() -> context.getBean(Orders.class).joining(FutureInTransactionTests::done))
                        .withMessageContaining("Give transactions an order above lock.advisor-order"));
    }

    @Test
    void methodsThatDoNotWriteInThatTransactionRun() {
        inApplication(() -> transactions.executeWithoutResult(
                _ -> assertThat(CompletableFuture.allOf(orders.separately(), orders.reading(), orders.plain()))
                        .succeedsWithin(SOON)));
    }

    @Test
    void readOnlyCallerIsExempt() {
        inApplication(() -> {
            transactions.setReadOnly(true);
            transactions.executeWithoutResult(_ ->
                    assertThat(orders.joining(FutureInTransactionTests::done)).succeedsWithin(SOON));
        });
    }

    @Test
    void afterCommitCallbackIsExemptButNotATransactionInIt() {
        inApplication(() -> {
            transactions.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            transactions.executeWithoutResult(_ ->
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            transactions.executeWithoutResult(_ -> assertIsRefused());
                            assertThat(orders.joining(FutureInTransactionTests::done))
                                    .succeedsWithin(SOON);
                        }
                    }));
        });
    }

    @Test
    void failedCommitFailsTheCallerAndKeepsTheLockForTheWork() {
        CompletableFuture<String> work = new CompletableFuture<>();
        inApplication(() -> {
            CompletableFuture<String> call = orders.joining(() -> {
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        throw new IllegalStateException("constraint");
                    }
                });
                return work;
            });

            assertThat(call).failsWithin(SOON).withThrowableThat().withMessageContaining("constraint");
            AbstractFallbackTests.assertStaysHeld(locks);
            work.complete("done");
            await().until(() -> Locking.isFree("order", locks));
        });
    }
}
