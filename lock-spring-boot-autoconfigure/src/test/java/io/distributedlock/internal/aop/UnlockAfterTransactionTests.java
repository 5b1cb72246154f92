package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnLoss;
import io.distributedlock.internal.aop.HandedOverTests.Database;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Code locks inside a transaction, and unlocks only after it. */
class UnlockAfterTransactionTests {

    private static final LockRequest ORDER = LockRequest.of("order");

    static class Orders {

        @DistributedLock(name = "order", onLoss = OnLoss.IGNORE)
        public void ignoringLoss(Runnable work) {
            work.run();
        }
    }

    private LockManager locks;
    private Orders orders;
    private JdbcTemplate jdbc;
    private TransactionTemplate transactions;

    private void assertRows(int expected, Runnable test) {
        Locking.application(Database.class, Orders.class).run(context -> {
            locks = context.getBean(LockManager.class);
            orders = context.getBean(Orders.class);
            jdbc = new JdbcTemplate(context.getBean(DataSource.class));
            transactions = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            jdbc.execute("create table shipment (id int)");

            test.run();

            assertThat(jdbc.queryForObject("select count(*) from shipment", Integer.class))
                    .isEqualTo(expected);
            assertThat(locks.currentAll()).isEmpty();
            assertThat(Locking.isFree("order", locks)).isTrue();
        });
    }

    private void writeAnd(Runnable work) {
        transactions.executeWithoutResult(_ -> {
            jdbc.update("insert into shipment values (1)");
            work.run();
        });
    }

    private void assertThrowsAtTheCommit(Runnable lock) {
        assertThatThrownBy(() -> writeAnd(() -> {
                    lock.run();
                    lose();
                }))
                .isInstanceOf(LockLostException.class);
    }

    private void lose() {
        Locking.lose("order", locks);
    }

    private static void afterCompletion(Runnable unlock) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                unlock.run();
            }
        });
    }

    @SuppressWarnings("LockNotBeforeTry") // the idiom under test
    private void lockUntilCompletion() {
        Lock lock = locks.asLock("order");
        lock.lock();
        afterCompletion(lock::unlock);
    }

    @Test
    void lostLockThatIsUnlockedInACallbackRollsBack() {
        assertRows(0, () -> assertThrowsAtTheCommit(this::lockUntilCompletion));
    }

    @Test
    void lostMemberOfAGroupRollsBack() {
        assertRows(
                0,
                () -> assertThrowsAtTheCommit(() -> {
                    LeaseGroup group = locks.acquireAll(List.of(ORDER, LockRequest.of("stock")));
                    afterCompletion(group::close);
                }));
    }

    @Test
    void lostLeaseThatTheCallerClosesRollsBack() {
        CompletableFuture<Lease> lease = new CompletableFuture<>();
        assertRows(0, () -> {
            assertThrowsAtTheCommit(() -> lease.complete(locks.acquire(ORDER)));
            lease.join().close();
        });
    }

    @Test
    void heldLockCommits() {
        assertRows(1, () -> writeAnd(this::lockUntilCompletion));
    }

    @Test
    void ignoredLossInsideTheTransactionCommits() {
        assertRows(1, () -> writeAnd(() -> orders.ignoringLoss(this::lose)));
    }

    @Test
    void ignoredLossAroundTheTransactionCommits() {
        assertRows(1, () -> orders.ignoringLoss(() -> writeAnd(this::lose)));
    }

    @Test
    void lostLeaseThatWasReleasedCommits() {
        assertRows(
                1,
                () -> writeAnd(() -> {
                    Lease lease = locks.acquire(ORDER);
                    lose();
                    lease.release();
                }));
    }

    @Test
    void lostLeaseOfNoThreadCommits() {
        assertRows(
                1,
                () -> writeAnd(() -> {
                    afterCompletion(locks.acquireAsync(ORDER).join()::close);
                    lose();
                }));
    }
}
