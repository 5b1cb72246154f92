package io.distributedlock.engine;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LeaseInfo;
import io.distributedlock.LockListener;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.LossReason;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.memory.InMemoryLockBackend;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Callbacks that applications attach to futures, on real threads. */
class CallbackTests {

    private static final int MANY = 80;

    private final CountDownLatch mayProceed = new CountDownLatch(1);
    private final InMemoryLockBackend store = new InMemoryLockBackend();
    private final LockEngine engine = LockEngine.builder(store).build();

    @AfterEach
    void nothingIsLeft() {
        mayProceed.countDown();
        engine.close();
        assertThat(engine.queueCount()).isZero();
    }

    @Test
    void callbackMayWaitForAnotherLock() {
        assertThat(eachGranted(engine::acquireAsync, lease -> {
                    engine.acquireAsync(inner(lease)).join().close();
                    engine.acquire(inner(lease)).close();
                    lease.close();
                }))
                .succeedsWithin(ofSeconds(20));
    }

    @Test
    void callbackMayWaitForAnotherCall() {
        assertThat(eachGranted(request -> engine.startCall(List.of(request)).granted(), group -> {
                    Lease outer = group.leases().get(0);
                    engine.startCall(List.of(inner(outer))).granted().join().close();
                    group.close();
                }))
                .succeedsWithin(ofSeconds(20));
    }

    @Test
    void blockedCallbackDelaysNoOtherCaller() {
        Lease taken = engine.acquireAsync(request("taken")).join();
        Lease losing =
                engine.acquireAsync(request("losing").maxHoldTime(ofSeconds(1))).join();
        CompletableFuture<Void> blocked = eachGranted(engine::acquireAsync, lease -> {
            await(mayProceed);
            lease.close();
        });

        assertThat(engine.acquireAsync(request("free")).thenCompose(Lease::releaseAsync))
                .as("a reply")
                .succeedsWithin(ofSeconds(20))
                .isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(engine.acquireAsync(request("taken").waitTime(ofMillis(50))))
                .as("a timeout")
                .failsWithin(ofSeconds(20))
                .withThrowableThat()
                .withCauseInstanceOf(LockNotAcquiredException.class);
        assertThat(losing.lost().toCompletableFuture())
                .as("a loss")
                .succeedsWithin(ofSeconds(20))
                .isEqualTo(LossReason.MAX_HOLD_TIME);

        assertThat(blocked).isNotDone();
        mayProceed.countDown();
        assertThat(blocked).succeedsWithin(ofSeconds(20));
        losing.close();
        taken.close();
    }

    @Test
    void blockedLossCallbackDelaysNoOtherLoss() {
        CountDownLatch lost = new CountDownLatch(MANY);
        Thread test = Thread.currentThread();
        List<Lease> leases = losing(engine);
        leases.forEach(lease -> lease.lost().thenRun(() -> {
            lost.countDown();
            // After a stall, the lease is already lost and the callback runs on the test's thread.
            if (!Thread.currentThread().equals(test)) {
                await(mayProceed);
            }
        }));
        assertThat(CompletableFuture.runAsync(() -> await(lost))).succeedsWithin(ofSeconds(20));
        leases.forEach(Lease::close);
    }

    @Test
    void blockedListenerDelaysOtherNotificationsOnly() {
        LockListener blocking = new LockListener() {
            @Override
            public void lost(LeaseInfo lease, LossReason reason, Duration late) {
                await(mayProceed);
            }
        };
        try (LockEngine listened = LockEngine.builder(store)
                .shutdownTimeout(ZERO)
                .listener(blocking)
                .build()) {
            assertThat(all(losing(listened).stream()
                            .map(lease -> lease.lost().toCompletableFuture())
                            .toList()))
                    .succeedsWithin(ofSeconds(20));
            assertThat(listened.acquireAsync(request("free")).thenCompose(Lease::releaseAsync))
                    .succeedsWithin(ofSeconds(20));
            mayProceed.countDown();
        }
    }

    private static List<Lease> losing(LockEngine engine) {
        return IntStream.range(0, MANY)
                .mapToObj(i -> engine.acquireAsync(request("a" + i).maxHoldTime(ofMillis(500)))
                        .join())
                .toList();
    }

    /** Runs all callbacks on the engine's threads. An already completed future would run them on the test's thread. */
    private <L> CompletableFuture<Void> eachGranted(
            Function<LockRequest, CompletableFuture<L>> claim, Consumer<L> callback) {
        List<LockRequest> requests =
                IntStream.range(0, MANY).mapToObj(i -> request("a" + i)).toList();
        List<Lease> before = requests.stream()
                .map(request -> engine.acquireAsync(request).join())
                .toList();
        List<CompletableFuture<Void>> called = requests.stream()
                .map(request -> claim.apply(request).thenAccept(callback))
                .toList();
        before.forEach(Lease::close);
        return all(called);
    }

    private static CompletableFuture<Void> all(List<? extends CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new));
    }

    private static LockRequest request(String name) {
        return LockRequest.of(name).waitTime(ofMinutes(1));
    }

    private static LockRequest inner(Lease outer) {
        return request("inner of " + outer.name());
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
