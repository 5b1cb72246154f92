package io.distributedlock.internal.aop;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.LossReason;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Fencing;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.annotation.OnContention;
import io.distributedlock.annotation.OnLoss;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.beans.factory.annotation.Autowired;

/** A method that returns a future holds its lock until the future is completed. */
@Execution(ExecutionMode.CONCURRENT)
class FutureCallTests {

    static class Orders {

        final CompletableFuture<String> work = new CompletableFuture<>();
        final AtomicInteger calls = new AtomicInteger();
        volatile String thread = "";

        @Autowired
        LockManager locks;

        private CompletableFuture<String> begin() {
            calls.incrementAndGet();
            thread = Thread.currentThread().getName();
            assertThat(locks.current("order:1")).isPresent();
            assertThat(locks.current().orElseThrow().name()).isEqualTo("order:1");
            return work;
        }

        public CompletableFuture<String> work() {
            return work;
        }

        public int calls() {
            return calls.get();
        }

        public String thread() {
            return thread;
        }

        @DistributedLock("order:#{#id}")
        public CompletableFuture<String> ship(long id) {
            return begin();
        }

        @DistributedLock(value = "order:1", waitTime = "1h")
        public CompletionStage<String> longWait() {
            return begin();
        }

        @DistributedLock("order:1")
        public CompletionStage<String> throwing() {
            throw new IllegalArgumentException("no such order");
        }

        @DistributedLock("order:1")
        public CompletionStage<String> nothing() {
            return null;
        }

        @DistributedLock(value = "order:1", onContention = OnContention.SKIP)
        public CompletableFuture<String> skipping() {
            return begin();
        }

        @DistributedLock(value = "order:1", onContention = OnContention.FALLBACK, fallback = "busy")
        public CompletableFuture<String> withFallback() {
            return begin();
        }

        CompletableFuture<String> busy(LockNotAcquiredException cause) {
            return CompletableFuture.completedFuture("busy: " + cause.lockName());
        }

        @DistributedLock(value = "order:1", maxHoldTime = "200ms")
        public CompletableFuture<String> bounded() {
            return begin();
        }

        @DistributedLock(value = "order:1", onLoss = OnLoss.INTERRUPT)
        public CompletableFuture<String> interruptible() {
            return begin();
        }

        @DistributedLock(value = "order:1", onLoss = OnLoss.IGNORE)
        public CompletableFuture<String> ignoringLoss() {
            return begin();
        }

        @DistributedLock(value = "order:1", guarantee = Guarantee.CORRECTNESS, fencing = Fencing.MANUAL)
        public CompletableFuture<String> fencing() {
            return begin();
        }

        @DistributedLock("order:1")
        public String blocking() {
            return locks.current("order:1").orElseThrow().fencingToken() + "";
        }
    }

    private static void with(Consumer<Fixture> test) {
        Locking.application(Orders.class)
                .run(context ->
                        test.accept(new Fixture(context.getBean(Orders.class), context.getBean(LockManager.class))));
    }

    private record Fixture(Orders orders, LockManager locks) {

        void awaitFree() {
            await().untilAsserted(() -> assertThat(locks.held()).isEmpty());
        }

        boolean isFree() {
            return Locking.isFree("order:1", locks);
        }
    }

    @Test
    void lockIsHeldUntilTheFutureIsCompletedAndFreeForItsCallbacks() {
        with(at -> {
            CompletableFuture<String> result = at.orders().ship(1);
            await().until(() -> at.orders().calls() == 1);
            assertThat(result).isNotDone();
            assertThat(at.locks().current("order:1")).isEmpty();
            assertThat(at.isFree()).isFalse();

            CompletableFuture<Boolean> freeAtTheEnd = result.thenApply(_ -> at.isFree());
            at.orders().work().complete("shipped");

            assertThat(result).succeedsWithin(30, SECONDS).isEqualTo("shipped");
            assertThat(freeAtTheEnd).succeedsWithin(30, SECONDS).isEqualTo(true);
        });
    }

    @Test
    void callReturnsBeforeTheLockIsGranted() {
        with(at -> {
            Lease other = Locking.anotherHolderOf("order:1", at.locks());
            CompletionStage<String> result = at.orders().longWait();
            assertThat(at.orders().calls()).isZero();
            at.orders().work().complete("shipped");
            other.close();
            assertThat(result).succeedsWithin(Duration.ofSeconds(30)).isEqualTo("shipped");
        });
    }

    @Test
    void futureFailsWithTheExceptionOfTheMethod() {
        with(at -> {
            CompletableFuture<String> result = at.orders().ship(1);
            at.orders().work().completeExceptionally(new IllegalStateException("no stock"));
            assertThatThrownBy(result::join)
                    .isInstanceOf(CompletionException.class)
                    .hasCause(new IllegalStateException("no stock"));
            assertThatThrownBy(
                            () -> at.orders().throwing().toCompletableFuture().join())
                    .hasCause(new IllegalArgumentException("no such order"));
            assertThat(at.orders().nothing())
                    .succeedsWithin(Duration.ofSeconds(30))
                    .isNull();
            assertThat(at.isFree()).isTrue();
        });
    }

    @Test
    void futureReportsContention() {
        with(at -> {
            Lease other = Locking.anotherHolderOf("order:1", at.locks());
            assertThat(at.orders().ship(1))
                    .failsWithin(30, SECONDS)
                    .withThrowableThat()
                    .withCauseInstanceOf(LockNotAcquiredException.class);
            assertThat(at.orders().skipping()).succeedsWithin(30, SECONDS).isNull();
            assertThat(at.orders().withFallback()).succeedsWithin(30, SECONDS).isEqualTo("busy: order:1");
            assertThat(at.orders().calls()).isZero();
            other.close();
        });
    }

    @Test
    void cancelledFutureWithdrawsItsRequest() {
        with(at -> {
            Lease other = Locking.anotherHolderOf("order:1", at.locks());
            CompletableFuture<String> result = at.orders().longWait().toCompletableFuture();
            assertThat(at.locks().waiting()).containsKey("order:1");
            result.cancel(true);
            assertThat(at.locks().waiting()).isEmpty();
            other.close();
            assertThat(at.orders().calls()).isZero();
            await().until(at::isFree);
        });
    }

    @Test
    void timedOutFutureWithdrawsItsRequest() {
        with(at -> {
            Lease other = Locking.anotherHolderOf("order:1", at.locks());
            assertThat(at.orders().longWait().toCompletableFuture().orTimeout(50, TimeUnit.MILLISECONDS))
                    .failsWithin(30, SECONDS)
                    .withThrowableThat()
                    .withCauseInstanceOf(TimeoutException.class);
            await().untilAsserted(() -> assertThat(at.locks().waiting()).isEmpty());
            other.close();
            assertThat(at.orders().calls()).isZero();
        });
    }

    @Test
    void lockOfTheCallingThreadIsReentered() {
        with(at -> {
            try (Lease outer = at.locks().acquire(LockRequest.of("order:1"))) {
                CompletableFuture<String> result = at.orders().ship(1);
                await().until(() -> at.orders().calls() == 1);
                assertThat(at.orders().thread()).startsWith("lock-call");
                at.orders().work().complete("shipped");
                assertThat(result).succeedsWithin(30, SECONDS).isEqualTo("shipped");
                assertThat(outer.isHeld()).isTrue();
            }
        });
    }

    @Test
    void lockIsHeldByTheWorkAfterTheCallerHasReleasedIt() {
        with(at -> {
            CompletableFuture<String> result;
            try (Lease _ = at.locks().acquire(LockRequest.of("order:1"))) {
                result = at.orders().ship(1);
            }
            assertThat(at.isFree()).isFalse();
            at.orders().work().complete("shipped");
            assertThat(result.thenApply(_ -> at.isFree()))
                    .succeedsWithin(30, SECONDS)
                    .isEqualTo(true);
        });
    }

    @Test
    void futureFailsAtTheEndIfTheLockWasLost() {
        with(at -> {
            CompletableFuture<String> result = at.orders().bounded();
            await().until(() -> at.orders().calls() == 1);
            await().until(() -> at.locks().held().isEmpty());
            assertThat(result).isNotDone();
            at.orders().work().complete("shipped");
            assertThatThrownBy(result::join)
                    .cause()
                    .isInstanceOfSatisfying(
                            LockLostException.class,
                            lost -> assertThat(lost.reason()).isEqualTo(LossReason.MAX_HOLD_TIME))
                    .hasMessageContaining("had completed by then");
        });
    }

    @Test
    void exceptionOfTheWorkWinsOverALoss() {
        with(at -> {
            CompletableFuture<String> result = at.orders().bounded();
            await().until(() -> at.orders().calls() == 1);
            await().until(() -> at.locks().held().isEmpty());
            at.orders().work().completeExceptionally(new IllegalStateException("no stock"));
            assertThatThrownBy(result::join)
                    .cause()
                    .hasMessage("no stock")
                    .satisfies(thrown ->
                            assertThat(thrown.getSuppressed()).hasOnlyElementsOfType(LockLostException.class));
        });
    }

    @Test
    void interruptingLossCancelsTheWorkAtOnce() {
        with(at -> {
            CompletableFuture<String> result = at.orders().interruptible();
            await().until(() -> at.orders().calls() == 1);
            Locking.lose("order:1", at.locks());
            assertThatThrownBy(result::join)
                    .cause()
                    .isInstanceOf(LockLostException.class)
                    .hasMessageContaining("was interrupted because of it");
            await().untilAsserted(() -> assertThat(at.orders().work()).isCancelled());
            at.awaitFree();
        });
    }

    @Test
    void ignoredLossDoesNotFailTheFuture() {
        with(at -> {
            CompletableFuture<String> result = at.orders().ignoringLoss();
            await().until(() -> at.orders().calls() == 1);
            Locking.lose("order:1", at.locks());
            at.orders().work().complete("shipped");
            assertThat(result).succeedsWithin(30, SECONDS).isEqualTo("shipped");
        });
    }

    @Test
    void manualFencingFailsIfTheMethodEntersNoFence() {
        with(at -> {
            at.orders().work().complete("shipped");
            assertThatThrownBy(at.orders().fencing()::join)
                    .cause()
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("has entered no fence");
        });
    }
}
