package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distributedlock.Lease;
import io.distributedlock.engine.LockEngine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@SuppressWarnings("LockNotBeforeTry") // shutting the instance down releases what a test leaves locked
abstract class JdkLockClauses extends ManagerClauses {

    JdkLockClauses(Supplier<Instances> instances) {
        super(instances);
    }

    @Test
    @DisplayName("reports a loss, and can be locked again by the same thread")
    void recoversFromALoss() throws Exception {
        try (LockEngine engine = both.withShortLeases()) {
            Lock lock = engine.asLock(name);
            lock.lock();
            Lease lease = engine.current(name).orElseThrow();
            both.fixture.expire(name);
            both.eventually(() -> assertThat(lease.isHeld()).isFalse());

            assertThatThrownBy(lock::unlock)
                    .isInstanceOf(IllegalMonitorStateException.class)
                    .hasMessageContaining(name);

            lock.lock();
            assertThat(engine.current(name).orElseThrow().fencingToken()).isGreaterThan(lease.fencingToken());
        }
    }

    @Test
    @DisplayName("keeps a waiting thread's queue position when the thread is interrupted")
    void keepsItsQueuePosition() throws Exception {
        assumeTrue(both.fixture.hasFairQueue(), "this store has no queue");
        Lease before = two.acquire(both.request());
        CompletableFuture<Thread> caller = new CompletableFuture<>();
        CompletableFuture<Long> interrupted = both.onAnotherThread(() -> {
            caller.complete(Thread.currentThread());
            Lock lock = one.asLock(name);
            lock.lock();
            long token = one.current(name).orElseThrow().fencingToken();
            lock.unlock();
            assertThat(Thread.interrupted()).as("interrupt flag kept").isTrue();
            return token;
        });
        both.awaitWaiter();
        CompletableFuture<Long> behind = two.acquireAsync(both.request().waitTime(Duration.ofDays(1)))
                .thenApply(lease -> {
                    lease.close();
                    return lease.fencingToken();
                });
        both.eventually(() -> assertThat(one.inspect(name).waiters()).hasSize(2));

        both.resultOf(caller).interrupt();
        both.eventually(() -> assertThat(both.resultOf(caller).isInterrupted()).isFalse()); // interrupt consumed
        try (StallWatch stalls = new StallWatch()) {
            before.close();

            boolean isInOrder = both.resultOf(behind) > both.resultOf(interrupted);
            assumeTrue(isInOrder || !stalls.mayHaveMissedATurn(), Scene.STALLED);
            assertThat(isInOrder)
                    .as("the interrupted thread got the lock first")
                    .isTrue();
        }
    }
}
