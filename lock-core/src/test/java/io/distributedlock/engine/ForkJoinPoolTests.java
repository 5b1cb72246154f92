package io.distributedlock.engine;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Blocking calls on a thread of a {@link ForkJoinPool}, while the store has not replied yet. */
class ForkJoinPoolTests {

    private static final LockRequest ORDER = LockRequest.of("order:42");

    private final InMemoryLockBackend store = new InMemoryLockBackend();
    private final CompletableFuture<Void> mayReply = new CompletableFuture<>();
    private final AtomicReference<String> delayed = new AtomicReference<>("");
    private final AtomicBoolean requested = new AtomicBoolean();
    private final LockEngine engine =
            LockEngine.builder(delaying()).waitTime(Duration.ofMinutes(1)).build();

    /** Has one thread and cannot add another, like a common pool that has used up its spare threads. */
    private final ForkJoinPool exhausted = new ForkJoinPool(
            1, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, false, 1, 1, 1, null, 1, MINUTES);

    @SuppressWarnings("ImmutableEnumChecker")
    enum Call {
        ACQUIRE("acquire", locks -> locks.acquire(ORDER).close()),
        GROUP(
                "acquire",
                locks -> locks.acquireAll(List.of(ORDER, LockRequest.of("stock:7")))
                        .close()),
        JDK_LOCK("acquire", locks -> {
            Lock lock = locks.asLock(ORDER.name());
            lock.lock();
            try {
                assertThat(locks.current()).isPresent();
            } finally {
                lock.unlock();
            }
        }),
        RELEASE("release", locks -> locks.acquire(ORDER).close()),
        INSPECT("inspect", locks -> locks.inspect(ORDER.name())),
        NOTE(
                "leaveNote",
                locks -> locks.withLock(
                        ORDER, () -> locks.current().orElseThrow().leaveNote("page 7")));

        private final String waitsFor;
        private final Consumer<LockManager> run;

        Call(String waitsFor, Consumer<LockManager> run) {
            this.waitsFor = waitsFor;
            this.run = run;
        }
    }

    private LockBackend delaying() {
        return (LockBackend) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LockBackend.class}, (_, method, arguments) -> {
                    Object reply = method.invoke(store, arguments);
                    if (!method.getName().equals(delayed.get())) {
                        return reply;
                    }
                    requested.set(true);
                    return mayReply.thenCompose(_ -> (CompletableFuture<?>) reply);
                });
    }

    @AfterEach
    void stop() {
        exhausted.shutdownNow();
        engine.stopNow();
        engine.close();
    }

    @ParameterizedTest
    @EnumSource
    void callRunsNoOtherTaskAndNeedsNoSpareThread(Call call) {
        delayed.set(call.waitsFor);
        AtomicReference<Thread> caller = new AtomicReference<>();
        AtomicBoolean ranOtherTask = new AtomicBoolean();

        CompletableFuture<Boolean> ranOtherTaskInside = CompletableFuture.supplyAsync(
                () -> {
                    caller.set(Thread.currentThread());
                    Object _ = CompletableFuture.runAsync(() -> ranOtherTask.set(true), exhausted);
                    call.run.accept(engine);
                    return ranOtherTask.get();
                },
                exhausted);
        await().until(() -> requested.get() && caller.get().getState() != Thread.State.RUNNABLE);
        mayReply.complete(null);

        assertThat(ranOtherTaskInside).succeedsWithin(30, SECONDS).isEqualTo(false);
        assertThat(engine.held()).isEmpty();
        assertThat(engine.waiting()).isEmpty();
    }

    @Test
    void holderCanUseThePoolInWhichOthersWait() {
        ForkJoinPool pool = new ForkJoinPool(1);
        try {
            Lease lease = engine.acquireAsync(ORDER).join();
            CompletableFuture<Void> waiter =
                    CompletableFuture.runAsync(() -> engine.acquire(ORDER).close(), pool);
            await().until(() -> !engine.waiting().isEmpty());

            pool.execute(lease::close);

            await().until(waiter::isDone);
            assertThat(waiter).isCompleted();
        } finally {
            pool.shutdownNow();
        }
    }
}
