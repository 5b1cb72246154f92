package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockListener;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.engine.LockEngineBuilder;
import io.distributedlock.internal.Durations;
import io.distributedlock.spi.LockBackend;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.awaitility.core.ThrowingRunnable;

/** Two application instances that share a store, and threads to run calls on them. */
final class Instances implements AutoCloseable {

    /** The engine's default. Each token range has one token more than this. */
    private static final int LOCAL_HAND_OFFS = 64;

    /** The longest that the engine accepts. */
    private static final Duration MAX_HAND_OFF_TIME = Duration.ofMinutes(1);

    final BackendFixture fixture;
    final String name = "lock-" + UUID.randomUUID();
    final LockEngine one;
    final LockEngine two;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    Instances(BackendFixture fixture) {
        this.fixture = fixture;
        this.one = builder("one", fixture.one()).build();
        this.two = builder("two", fixture.two()).build();
    }

    /** Another engine on the first client, with a lock-delay. The test must close it. */
    LockEngine withLockDelay(Duration lockDelay) {
        return builder("delaying", fixture.one()).lockDelay(lockDelay).build();
    }

    /** Another engine on the first client, whose local hand-offs may outlast any test. The test must close it. */
    LockEngine withLongHandOffs() {
        return builder("handing on", fixture.one())
                .localHandOffs(LOCAL_HAND_OFFS)
                .localHandOffTime(MAX_HAND_OFF_TIME)
                .build();
    }

    /** Another engine on the first client, which renews often and detects a loss quickly. The test must close it. */
    LockEngine withShortLeases() {
        return builder("with short leases", fixture.one())
                .leaseTime(fixture.shortLease())
                .build();
    }

    /** Another engine on the first client, with a listener. The test must close it. */
    LockEngine withListener(LockListener listener) {
        return builder("with a listener", fixture.one()).listener(listener).build();
    }

    /** The smallest token that no caller on this lease's instance can have received by a local hand-off. */
    long firstTokenAfter(Lease lease) {
        return lease.fencingToken() + LOCAL_HAND_OFFS + 1;
    }

    private LockEngineBuilder builder(String instance, LockBackend backend) {
        return LockEngine.builder(backend)
                .application("contract")
                .instance(instance)
                .waitTime(fixture.timeout())
                .leaseTime(fixture.baseTimeout().multipliedBy(6))
                .shutdownTimeout(Duration.ZERO);
    }

    LockRequest request() {
        return LockRequest.of(name);
    }

    /** A request for one of many numbered locks. */
    LockRequest request(int number) {
        return LockRequest.of(name + "-" + number);
    }

    LockRequest atOnce() {
        return request().waitTime(Duration.ZERO);
    }

    LockRequest shortLease() {
        return request().leaseTime(fixture.shortLease());
    }

    <T> CompletableFuture<T> onAnotherThread(Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        threads.execute(() -> {
            try {
                result.complete(work.call());
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    /** Waits for the result of another thread, or throws its exception. */
    <T> T resultOf(CompletableFuture<T> future) throws Exception {
        try {
            return future.get(fixture.baseTimeout().multipliedBy(12).toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Exception cause) {
                throw cause;
            }
            throw e;
        } catch (TimeoutException e) {
            throw new AssertionError(
                    "No result within " + Durations.format(fixture.baseTimeout().multipliedBy(12)), e);
        }
    }

    /** Waits in real time, because leases expire by the store's clock, which a test cannot advance. */
    void letPass(Duration time) {
        await().pollDelay(time).atMost(time.plus(fixture.timeout())).until(() -> true);
    }

    void eventually(ThrowingRunnable assertion) {
        eventually(fixture.timeout().plus(fixture.shortLease()), assertion);
    }

    void eventually(Duration timeout, ThrowingRunnable assertion) {
        await().atMost(timeout).pollInterval(Duration.ofMillis(10)).untilAsserted(assertion);
    }

    /** Waits until a caller is queued, as far as the store shows it. */
    void awaitWaiter() {
        if (fixture.hasFairQueue()) {
            eventually(() -> assertThat(one.inspect(name).waiters()).isNotEmpty());
        } else {
            letPass(Duration.ofMillis(200));
        }
    }

    void assertNothingIsLeft() {
        eventually(() ->
                assertThat(Scene.leftovers(fixture)).as("left in the store").isEmpty());
    }

    /** Shuts both instances down, which releases any open leases, and checks that nothing is left in the store. */
    @Override
    public void close() throws Exception {
        try (BackendFixture _ = fixture) {
            one.stopNow();
            two.stopNow();
            one.close();
            two.close();
            threads.shutdownNow();
            assertNothingIsLeft();
        }
    }
}
