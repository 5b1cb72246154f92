package io.distributedlock.engine;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LeaseGroup;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ThreadsOfStoresTests {

    private final InMemoryLockBackend store = new InMemoryLockBackend();
    private final ExecutorService thread = Executors.newSingleThreadExecutor(work -> new Thread(work, "store"));
    private volatile CountDownLatch mayReply = new CountDownLatch(0);
    private final LockEngine engine = LockEngine.builder(replyingOnItsThread()).build();

    /** Returns the in-memory store, with all replies delivered on one thread once {@code mayReply} is open. */
    private LockBackend replyingOnItsThread() {
        return (LockBackend) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LockBackend.class}, (_, method, arguments) -> {
                    Object reply = method.invoke(store, arguments);
                    if (!(reply instanceof CompletableFuture<?> future)) {
                        return reply;
                    }
                    CountDownLatch gate = mayReply;
                    return future.thenApplyAsync(
                            known -> {
                                awaitOpen(gate);
                                return known;
                            },
                            thread);
                });
    }

    private static void awaitOpen(CountDownLatch gate) {
        try {
            assertThat(gate.await(30, SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private CountDownLatch hold() {
        CountDownLatch gate = new CountDownLatch(1);
        mayReply = gate;
        return gate;
    }

    @AfterEach
    void stop() {
        engine.close();
        thread.shutdown();
    }

    @Test
    void grantCallbackDoesNotRunOnAThreadOfTheStore() {
        CountDownLatch gate = hold();
        CompletableFuture<LeaseGroup> granted =
                engine.startCall(List.of(LockRequest.of("order:42"))).granted();
        CompletableFuture<String> callbackThread =
                granted.thenApply(_ -> Thread.currentThread().getName());
        gate.countDown();
        assertThat(callbackThread).succeedsWithin(30, SECONDS).asString().startsWith("lock-callback-");
        granted.join().close();
    }

    @Test
    void releaseCallbackDoesNotRunOnAThreadOfTheStore() {
        LeaseGroup leases =
                engine.startCall(List.of(LockRequest.of("order:42"))).granted().join();
        CountDownLatch gate = hold();
        CompletableFuture<ReleaseOutcome> released =
                leases.leases().get(0).releaseAsync().toCompletableFuture();
        CompletableFuture<String> callbackThread =
                released.thenApply(_ -> Thread.currentThread().getName());
        gate.countDown();
        assertThat(callbackThread).succeedsWithin(30, SECONDS).asString().startsWith("lock-callback-");
        assertThat(released).isCompletedWithValue(ReleaseOutcome.RELEASED);
    }
}
