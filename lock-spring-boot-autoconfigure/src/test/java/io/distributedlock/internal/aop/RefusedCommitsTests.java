package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnLoss;
import io.distributedlock.internal.aop.HandedOverTests.Database;
import java.util.List;
import java.util.concurrent.locks.Lock;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A loss prevents a commit. The thread's transactions then roll back until its code has closed the lost lease. */
@SuppressWarnings("LockNotBeforeTry") // the idiom under test
class RefusedCommitsTests {

    record Completed(Runnable unlock) {}

    static class Shop {

        @DistributedLock(value = "order", onLoss = OnLoss.IGNORE)
        public void ignoringLoss(Runnable work) {
            work.run();
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
        public void on(Completed event) {
            event.unlock().run();
        }
    }

    private ApplicationContext application;
    private LockManager locks;
    private JdbcTemplate jdbc;

    private void assertOnlyTheNextTransactionCommits(Runnable test) {
        Locking.application(Database.class, Shop.class).run(context -> {
            application = context;
            locks = context.getBean(LockManager.class);
            jdbc = new JdbcTemplate(context.getBean(DataSource.class));
            jdbc.execute("create table shipment (id int)");

            test.run();
            writeAnd(() -> {});

            assertThat(jdbc.queryForList("select * from shipment")).hasSize(1);
            assertThat(locks.currentAll()).isEmpty();
        });
    }

    /** Inside another transaction, this one is a savepoint. */
    private void writeAnd(Runnable work) {
        TransactionTemplate transaction =
                new TransactionTemplate(application.getBean(PlatformTransactionManager.class));
        transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
        transaction.executeWithoutResult(_ -> {
            jdbc.update("insert into shipment values (1)");
            work.run();
        });
    }

    private void assertIsRefused(Runnable work, String... lost) {
        assertThatThrownBy(() -> writeAnd(() -> {
                    work.run();
                    List.of(lost).forEach(name -> Locking.lose(name, locks));
                }))
                .isInstanceOf(LockLostException.class);
    }

    private Lock lock(String name) {
        Lock lock = locks.asLock(name);
        lock.lock();
        return lock;
    }

    private void lockUntilCommit(String name) {
        Lock lock = lock(name);
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                lock.unlock();
            }
        });
    }

    @Test
    void listenerOfThePhaseAfterCompletionUnlocks() {
        assertOnlyTheNextTransactionCommits(
                () -> assertIsRefused(() -> application.publishEvent(new Completed(lock("order")::unlock)), "order"));
    }

    @Test
    void skippedUnlockInAfterCommitIsExplained() {
        assertOnlyTheNextTransactionCommits(() -> {
            assertIsRefused(() -> lockUntilCommit("order"), "order");

            assertThatThrownBy(() -> writeAnd(() -> {})).hasMessageContaining("close or unlock it even after a loss");
            assertThatThrownBy(locks.asLock("order")::unlock).hasCauseInstanceOf(LockLostException.class);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"in afterCompletion", "in a savepoint's afterCompletion", "after the transaction"})
    void unlockOfAReentryLeavesTheLostLockAroundItOpen(String unlocks) {
        assertOnlyTheNextTransactionCommits(() -> {
            Lock around = lock("order");
            Runnable reenter = () -> {
                application.publishEvent(new Completed(lock("order")::unlock));
                Locking.lose("order", locks);
            };

            switch (unlocks) {
                case "in afterCompletion" -> assertIsRefused(reenter);
                case "in a savepoint's afterCompletion" -> assertIsRefused(() -> writeAnd(reenter));
                default -> {
                    assertIsRefused(() -> lock("order"), "order");
                    assertThatThrownBy(around::unlock).hasCauseInstanceOf(LockLostException.class);
                }
            }

            assertIsRefused(() -> {});
            assertIsRefused(() -> {});
            assertThatThrownBy(around::unlock).hasCauseInstanceOf(LockLostException.class);
        });
    }

    @Test
    void lateUnlockLeavesTheOuterLockOpenBehindAnotherReentry() {
        assertOnlyTheNextTransactionCommits(() -> {
            Lock around = lock("order");
            try (Lease _ = locks.acquire(LockRequest.of("order"))) {
                assertIsRefused(() -> lock("order"), "order");
                assertThatThrownBy(around::unlock).hasCauseInstanceOf(LockLostException.class);
            }

            assertIsRefused(() -> {});
            assertThatThrownBy(around::unlock).hasCauseInstanceOf(LockLostException.class);
        });
    }

    @Test
    void lateUnlockLeavesTheOuterLockOpenBehindAMethodThatIgnoresTheLoss() {
        assertOnlyTheNextTransactionCommits(() -> {
            Lock around = lock("order");
            application.getBean(Shop.class).ignoringLoss(() -> {
                assertIsRefused(() -> lock("order"), "order");
                assertThatThrownBy(around::unlock).hasCauseInstanceOf(LockLostException.class);
            });

            assertIsRefused(() -> {});
            assertThatThrownBy(around::unlock).hasCauseInstanceOf(LockLostException.class);
        });
    }

    /** After a loss, {@code lock()} closes the outer lock, and the new one takes its place. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lockThatHasReplacedTheLostLockAroundItStaysOpen(boolean isLostBefore) {
        assertOnlyTheNextTransactionCommits(() -> {
            Lock around = lock("order");
            if (isLostBefore) {
                Locking.lose("order", locks);
            }
            Runnable replace = () -> {
                Locking.lose("order", locks);
                lockUntilCommit("order");
            };
            assertIsRefused(replace, "order");

            assertIsRefused(() -> {});
            assertThatThrownBy(around::unlock).hasCauseInstanceOf(LockLostException.class);
        });
    }

    @Test
    void outerLeaseStaysOpenIfTheTransactionClosesAnInnerOne() {
        assertOnlyTheNextTransactionCommits(() -> {
            try (Lease _ = locks.acquire(LockRequest.of("order"))) {
                assertIsRefused(locks.acquire(LockRequest.of("order"))::close, "order");
                assertIsRefused(() -> {});
            }
        });
    }

    /** Its caller has not been told of the loss. */
    @Test
    void otherRollbackClosesNothing() {
        assertOnlyTheNextTransactionCommits(() -> {
            assertThatThrownBy(() -> writeAnd(() -> {
                        lockUntilCommit("order");
                        Locking.lose("order", locks);
                        throw new IllegalArgumentException("sold out");
                    }))
                    .hasMessage("sold out");

            assertIsRefused(() -> {});
            assertThatThrownBy(locks.asLock("order")::unlock).hasCauseInstanceOf(LockLostException.class);
        });
    }
}
