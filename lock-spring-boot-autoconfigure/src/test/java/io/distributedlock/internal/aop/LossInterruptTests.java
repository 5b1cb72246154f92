package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.LossReason;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnLoss;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;

/** With {@code onLoss = INTERRUPT}, a lock loss interrupts the method, but never code that runs after it. */
@Execution(ExecutionMode.CONCURRENT)
class LossInterruptTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    static class Work {

        @Autowired
        LockManager locks;

        @DistributedLock(name = "work", maxHoldTime = "100ms", onLoss = OnLoss.INTERRUPT)
        public void wait_() throws InterruptedException {
            new CountDownLatch(1).await(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            throw new AssertionError("was not interrupted");
        }

        @DistributedLock(name = "work", maxHoldTime = "100ms", onLoss = OnLoss.INTERRUPT)
        public void waitAndSwallowInterrupt() {
            try {
                wait_();
            } catch (InterruptedException _) {
                return;
            }
        }

        @DistributedLock(name = "work", maxHoldTime = "100ms", onLoss = OnLoss.INTERRUPT)
        public void computeUntilInterrupted() {
            await().atMost(TIMEOUT).pollInSameThread().pollDelay(Duration.ZERO).until(() -> isFlagged());
        }

        private static boolean isFlagged() {
            boolean flagged = Thread.interrupted();
            if (flagged) {
                Thread.currentThread().interrupt();
            }
            return flagged;
        }

        @DistributedLock(name = "work", maxHoldTime = "100ms", onLoss = OnLoss.INTERRUPT)
        public void waitAndFail() {
            try {
                wait_();
            } catch (InterruptedException e) {
                throw new IllegalStateException("business", e);
            }
        }

        @DistributedLock(name = "work", onLoss = OnLoss.INTERRUPT)
        public void beInterruptedByOthers() throws InterruptedException {
            Thread.currentThread().interrupt();
            wait_();
        }

        @DistributedLock(name = "work", onLoss = OnLoss.INTERRUPT)
        public void doNothing() {}
    }

    private static void run(BiConsumer<AssertableApplicationContext, Work> test) {
        Locking.application(Work.class).run(context -> test.accept(context, context.getBean(Work.class)));
    }

    @AfterEach
    void noInterruptIsLeft() {
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void waitingMethodIsInterruptedAtOnce() {
        run((_, work) -> assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(work::wait_)
                .withMessageContaining("was interrupted because of it")
                .satisfies(lost -> {
                    assertThat(lost.reason()).isEqualTo(LossReason.MAX_HOLD_TIME);
                    assertThat(lost.getSuppressed()).singleElement().isInstanceOf(InterruptedException.class);
                }));
    }

    @Test
    void methodThatSwallowsTheInterruptThrowsAtItsEnd() {
        run((_, work) -> assertThatExceptionOfType(LockLostException.class).isThrownBy(work::waitAndSwallowInterrupt));
    }

    @Test
    void methodThatLeavesTheInterruptFlagSetThrowsAtItsEnd() {
        run((_, work) -> assertThatExceptionOfType(LockLostException.class).isThrownBy(work::computeUntilInterrupted));
    }

    @Test
    void exceptionOfTheMethodWinsOverALoss() {
        run((_, work) -> assertThatIllegalStateException()
                .isThrownBy(work::waitAndFail)
                .withMessage("business")
                .satisfies(thrown ->
                        assertThat(thrown.getSuppressed()).singleElement().isInstanceOf(LockLostException.class)));
    }

    @Test
    void interruptFromElsewhereIsPropagated() {
        run((_, work) -> assertThatExceptionOfType(InterruptedException.class).isThrownBy(work::beInterruptedByOthers));
    }

    @Test
    void codeAfterTheMethodIsNotInterrupted() {
        run((context, work) -> {
            LockManager locks = context.getBean(LockManager.class);
            try (Lease outer = locks.acquire(LockRequest.of("work"))) {
                work.doNothing();
                CountDownLatch notified = new CountDownLatch(1);
                outer.lost().thenRun(notified::countDown);
                Locking.lose("work", locks);
                await().atMost(TIMEOUT).until(() -> notified.getCount() == 0);
            }
        });
    }
}
