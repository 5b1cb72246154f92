package io.distributedlock.engine;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LeaseInfo;
import io.distributedlock.LockRequest;
import io.distributedlock.memory.InMemoryLockBackend;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Setting a timer wakes a thread, which must not delay a caller's grant. */
class GrantTests {

    private final ManualTime time = new ManualTime();
    private final InMemoryLockBackend store = new InMemoryLockBackend(new FrozenTime(), time::nanos);
    private final LockEngine engine = LockEngine.builder(store).build(time.threads(), time.clock());
    private final LockEngine other =
            LockEngine.builder(store.anotherClient()).build(new FrozenTime().threads(), time.clock());
    private final LockRequest order = LockRequest.of("order:42").leaseTime(ofSeconds(1));

    private long timersSetBefore;
    private long timersSetWhenGranted;

    @AfterEach
    void nothingIsLeft() {
        assertThat(engine.watchedCount()).isZero();
        assertThat(engine.queueCount()).isZero();
        time.pass(ofMinutes(2));
        assertThat(time.pending()).isZero();
    }

    private CompletableFuture<Lease> waiting(LockRequest request, Consumer<Lease> whenGranted) {
        return engine.acquireAsync(request).thenApply(lease -> {
            timersSetWhenGranted = time.timersSet();
            assertThat(engine.held()).extracting(LeaseInfo::fencingToken).containsExactly(lease.fencingToken());
            whenGranted.accept(lease);
            return lease;
        });
    }

    private void release(Lease lease) {
        timersSetBefore = time.timersSet();
        lease.close();
    }

    @Test
    void callerGetsItsGrantBeforeATimerIsSet() {
        Lease elsewhere = other.acquire(order);
        CompletableFuture<Lease> here = waiting(order, _ -> {});
        CompletableFuture<Lease> next = engine.acquireAsync(order);

        release(elsewhere);

        assertThat(timersSetWhenGranted).isEqualTo(timersSetBefore);
        assertThat(time.timersSet() - timersSetBefore)
                .as("for its renewal, for pauses, and for the next caller's claim")
                .isEqualTo(3);
        here.join().close();
        next.join().close();
    }

    @Test
    void nextCallerGetsItsGrantBeforeATimerIsSet() {
        Lease first = engine.acquire(order);
        CompletableFuture<Lease> here = waiting(order, _ -> {});

        release(first);

        assertThat(timersSetWhenGranted).isEqualTo(timersSetBefore);
        time.pass(ofSeconds(3));
        assertThat(here.join().isHeld()).isTrue();
        here.join().close();
    }

    @Test
    void leaseThatIsReleasedAtOnceNeedsNoTimer() {
        Lease elsewhere = other.acquire(order);
        CompletableFuture<Lease> here = waiting(order, Lease::close);

        release(elsewhere);

        assertThat(here.join().isHeld()).isFalse();
        assertThat(time.timersSet()).isEqualTo(timersSetBefore);
    }

    @Test
    void leaseIsRenewedAfterOneThatWasReleasedAtOnce() {
        Lease elsewhere = other.acquire(order);
        CompletableFuture<Lease> here = waiting(order, Lease::close);
        CompletableFuture<Lease> next = engine.acquireAsync(order);

        release(elsewhere);

        assertThat(here.join().isHeld()).isFalse();
        time.pass(ofSeconds(3));
        assertThat(next.join().isHeld()).isTrue();
        next.join().close();
    }
}
