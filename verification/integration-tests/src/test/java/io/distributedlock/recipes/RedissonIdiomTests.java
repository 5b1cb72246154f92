package io.distributedlock.recipes;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.autoconfigure.InMemoryLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The translations of Redisson's idioms in docs/migration.md. */
@SpringBootTest(
        classes = RedissonIdiomTests.Orders.class,
        webEnvironment = WebEnvironment.NONE,
        properties = "lock.backend=memory")
class RedissonIdiomTests {

    @ImportAutoConfiguration({
        AopAutoConfiguration.class,
        DataSourceAutoConfiguration.class,
        DataSourceTransactionManagerAutoConfiguration.class,
        TransactionAutoConfiguration.class,
        InMemoryLockAutoConfiguration.class,
        LockAutoConfiguration.class
    })
    static class Orders {

        @Autowired
        private LockManager locks;

        private int reports;

        @Transactional
        public void inTransaction(Runnable work) {
            work.run();
        }

        @Transactional
        public void spend(long account) {
            try (Lease lease = locks.acquire(LockRequest.of("credits:" + account))) {
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        assertThat(lease.isHeld()).isTrue();
                    }
                });
            }
        }

        @Scheduled(cron = "0 0 2 * * *")
        @ScheduledLock("report")
        public void report() {
            reports++;
        }

        public int reports() {
            return reports;
        }
    }

    @Autowired
    private LockManager locks;

    @Autowired
    private Orders orders;

    private final String id = UUID.randomUUID().toString();
    private final String name = "order:" + id;

    @AfterEach
    void threadHoldsNothing() {
        assertThat(locks.currentAll()).isEmpty();
    }

    private boolean isTaken() {
        return !locks.inspect(name).holders().isEmpty();
    }

    private boolean ship(Runnable work) throws InterruptedException {
        Lock lock = locks.asLock("order:" + id);
        if (!lock.tryLock(5, SECONDS)) {
            return false;
        }
        try {
            work.run();
            return true;
        } finally {
            lock.unlock();
        }
    }

    @Test
    void tryLockWithAWaitTimeAndWithoutTheFixedLease() throws Exception {
        assertThat(ship(() -> assertThat(isTaken()).isTrue())).isTrue();
        assertThat(isTaken()).isFalse();
    }

    @Test
    void tryLockOfATakenLockFailsAndSoDoesItsUnlock() throws Exception {
        Lock lock = locks.asLock(name);
        try (Lease other = Locking.anotherHolderOf(name, locks)) {
            assertThat(lock.tryLock()).isFalse();
            assertThat(lock.tryLock(0, SECONDS)).isFalse();
            assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
            assertThat(other.isHeld()).isTrue();
        }
    }

    @Test
    void unlockWithoutAGuardReportsALossAndLeavesTheThreadUsable() throws Exception {
        assertThatThrownBy(() -> ship(() -> Locking.lose(name, locks)))
                .isInstanceOf(IllegalMonitorStateException.class)
                .hasCauseInstanceOf(LockLostException.class);

        assertThat(ship(() -> orders.inTransaction(() -> {}))).isTrue();
    }

    @Test
    void closeWithoutAGuardDoesNotThrowAfterALoss() {
        try (Lease _ = locks.acquire(LockRequest.of(name))) {
            Locking.lose(name, locks);
        }
        orders.inTransaction(() -> {});
    }

    @Test
    @SuppressWarnings("LockNotBeforeTry") // as helpers do it
    void lockAndUnlockInSeparateHelpers() {
        locks.asLock(name).lock();
        assertThat(isTaken()).isTrue();
        locks.asLock(name).unlock();
        assertThat(isTaken()).isFalse();
    }

    @Test
    void helperWithALambda() {
        assertThat(locks.withLock(LockRequest.of(name), this::isTaken)).isTrue();
        assertThatThrownBy(() -> locks.withLock(LockRequest.of(name), () -> Locking.lose(name, locks)))
                .isInstanceOf(LockLostException.class);
    }

    @Test
    void fixedLeaseThatIsNeverUnlocked() {
        LockRequest request = LockRequest.of(name).minHoldTime(Duration.ofSeconds(30));

        assertThat(locks.tryAcquire(request)).hasValueSatisfying(Lease::close);

        assertThat(locks.tryAcquire(request)).as("also for the same thread").isEmpty();
        assertThat(locks.held()).as("nothing renews it").isEmpty();
    }

    @Test
    @SuppressWarnings("LockNotBeforeTry") // nothing runs in between
    void unlockInsideATransaction() {
        orders.inTransaction(() -> {
            Lock lock = locks.asLock(name);
            lock.lock();
            lock.unlock();
            assertThat(isTaken()).isTrue();
        });
        assertThat(isTaken()).isFalse();
    }

    @Test
    void closeInsideATransaction() {
        orders.spend(7);

        assertThat(Locking.isFree("credits:7", locks)).isTrue();
    }

    @Test
    void lockAroundATransaction() {
        Lock lock = locks.asLock(name);
        lock.lock();
        try {
            orders.inTransaction(() -> {});
            assertThatThrownBy(() -> orders.inTransaction(() -> Locking.lose(name, locks)))
                    .isInstanceOf(LockLostException.class);
        } finally {
            assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        }
    }

    @Test
    void refusalNamesTheMinHoldTime() {
        LockRequest request = LockRequest.of(name).minHoldTime(Duration.ofMinutes(10));
        locks.acquire(request).close();

        for (Duration wait : List.of(Duration.ZERO, Duration.ofMillis(200))) {
            assertThatThrownBy(() -> locks.acquire(request.waitTime(wait))).hasMessageContaining("minHoldTime");
        }
    }

    @Test
    void scheduledJob() {
        orders.report();
        orders.report();

        assertThat(orders.reports()).isEqualTo(1);
    }
}
