package io.distributedlock.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.test.util.AopTestUtils;

/** The application is configured for Redis, which is not running here. */
@SpringBootTest(classes = Shop.class, properties = "lock.backend=redis")
@Import(TestLocks.class)
class TestLocksTests {

    @Autowired
    private TestLocks locks;

    @Autowired
    private LockManager manager;

    @Autowired
    private Shop shop;

    /** Runs the work under the lock of order 7. */
    private void run(Runnable work) {
        shop().whilePaying = work;
        try {
            shop.pay(7);
        } finally {
            shop().whilePaying = () -> {};
        }
    }

    private Shop shop() {
        return AopTestUtils.getTargetObject(shop);
    }

    @Test
    void anotherInstanceHoldsALock() {
        try (Lease other = locks.holdElsewhere("order:7")) {
            assertThatExceptionOfType(LockNotAcquiredException.class)
                    .isThrownBy(() -> shop.pay(7))
                    .withMessageContaining("order:7");
            assertThat(other.isHeld()).isTrue();
        }
        assertThat(shop.pay(7)).isEqualTo("paid");
    }

    /** The waiter may have read the time before the advance, and set its alarm after it. */
    @Test
    void waiterThatArrivesDuringAnAdvanceGetsItsLock() {
        for (int round = 0; round < 1500; round++) {
            LockRequest lock = LockRequest.of("round:" + round).waitTime(Duration.ofMinutes(2));
            manager.acquire(lock.minHoldTime(Duration.ofMinutes(1))).close();
            CompletableFuture<Void> waiter = CompletableFuture.runAsync(
                    () -> manager.acquire(lock).close(), Thread.ofPlatform().daemon()::start);
            for (long end = System.nanoTime() + round % 100 * 3_000L; System.nanoTime() < end; ) {
                Thread.onSpinWait();
            }
            locks.advance(Duration.ofSeconds(61));
            assertThat(waiter).succeedsWithin(Duration.ofSeconds(10));
        }
    }

    @Test
    void noInstanceTakesWhatTheApplicationHolds() {
        run(() -> assertThatExceptionOfType(LockNotAcquiredException.class)
                .isThrownBy(() -> locks.holdElsewhere("order:7")));
    }

    @Test
    void callIsToldThatItsLockIsLost() {
        assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> run(() -> locks.lose("order:7")));
    }

    @Test
    void onlyALockThatIsHeldCanBeLost() {
        assertThatIllegalStateException()
                .isThrownBy(() -> locks.lose("order:7"))
                .withMessageContaining("'order:7'");
    }

    @Test
    void jobRunsAgainWhenItsMinHoldTimeHasExpired() {
        assertThat(shop.report()).isEqualTo("written");
        assertThat(shop.report()).isNull();

        locks.advance(Duration.ofHours(1));

        assertThat(shop.report()).isEqualTo("written");
    }

    @Test
    void waitingCallGetsTheLockOfACrashedInstance() {
        Lease crashed = locks.holdElsewhere("order:8");
        CompletableFuture<String> payment = CompletableFuture.supplyAsync(() -> shop.ship(8));
        while (manager.waiting().isEmpty() && !payment.isDone()) {
            Thread.onSpinWait();
        }

        locks.advance(Duration.ofSeconds(50));

        assertThat(payment.join()).isEqualTo("shipped");
        crashed.close();
    }
}
