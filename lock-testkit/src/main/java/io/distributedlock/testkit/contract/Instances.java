package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.engine.LockEngineBuilder;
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

    /** The default, which is also the size of each token range minus one. */
    private static final int LOCAL_HAND_OFFS = 64;

    final BackendFixture fixture;
    final String name = "lock-" + UUID.randomUUID();
    final LockEngine one;
    final LockEngine two;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    Instances(BackendFixture fixture) {
        this.fixture = fixture;
        this.one = describe("one", fixture.one()).build();
        this.two = describe("two", fixture.two()).build();
    }

    /** Another engine on the first client, with a lock-delay. The test must close it. */
    LockEngine delaying(Duration lockDelay) {
        return describe("delaying", fixture.one()).lockDelay(lockDelay).build();
    }

    /** Like {@link #delaying}, but local hand-offs may continue for longer than any test lasts. */
    LockEngine handingOn() {
        return describe("handing on", fixture.one())
                .localHandOffs(LOCAL_HAND_OFFS)
                .localHandOffTime(fixture.patience().multipliedBy(6))
                .build();
    }

    /** Like {@link #delaying}, but renews often, so that it detects a loss quickly. */
    LockEngine withShortLeases() {
        return describe("with short leases", fixture.one())
                .leaseTime(fixture.shortLease())
                .build();
    }

    /** The smallest token that no caller on this lease's instance can have received by a local hand-off. */
    long firstTokenAfter(Lease lease) {
        return lease.fencingToken() + LOCAL_HAND_OFFS + 1;
    }

    private LockEngineBuilder describe(String instance, LockBackend backend) {
        return LockEngine.builder(backend)
                .application("contract")
                .instance(instance)
                .waitTime(fixture.timeout())
                .leaseTime(fixture.patience().multipliedBy(6))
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

    <T> CompletableFuture<T> elsewhere(Callable<T> work) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        threads.execute(() -> {
            try {
                answer.complete(work.call());
            } catch (Throwable e) {
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }

    /** Waits for the result of another thread, or throws its exception. */
    <T> T answer(CompletableFuture<T> future) throws Exception {
        try {
            return future.get(fixture.patience().multipliedBy(12).toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Exception cause) {
                throw cause;
            }
            throw e;
        } catch (TimeoutException e) {
            throw new AssertionError("No answer within " + fixture.patience().multipliedBy(12), e);
        }
    }

    /** Waits in real time, because leases expire by the store's clock, which a test cannot advance. */
    void lets(Duration pass) {
        await().pollDelay(pass).atMost(pass.plus(fixture.timeout())).until(() -> true);
    }

    void eventually(ThrowingRunnable assertion) {
        await().atMost(fixture.timeout().plus(fixture.shortLease()))
                .pollInterval(Duration.ofMillis(10))
                .untilAsserted(assertion);
    }

    /** Waits until a caller is queued, as far as the store shows it. */
    void awaitWaiter() {
        if (fixture.hasFairQueue()) {
            eventually(() -> assertThat(one.inspect(name).waiters()).isNotEmpty());
        } else {
            lets(Duration.ofMillis(200));
        }
    }

    void nothingIsLeft() {
        eventually(() ->
                assertThat(Scene.leftovers(fixture)).as("left in the store").isEmpty());
    }

    /** Shuts both instances down, which releases any open leases, and checks that nothing is left in the store. */
    @Override
    public void close() throws Exception {
        try (BackendFixture closing = fixture) {
            one.close();
            two.close();
            threads.shutdownNow();
            nothingIsLeft();
        }
    }
}
