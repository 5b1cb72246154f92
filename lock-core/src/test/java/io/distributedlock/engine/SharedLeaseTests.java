package io.distributedlock.engine;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockMode;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SharedLeaseTests extends EngineFixture {

    private final LockRequest shared = order.shared();

    @Test
    void eachSharedCallerHasADistinctToken() {
        List<Lease> leases = List.of(
                engine.acquireAsync(shared).join(),
                engine.acquireAsync(shared).join(),
                other.acquireAsync(shared).join());

        assertThat(leases).extracting(Lease::fencingToken).doesNotHaveDuplicates();
        assertThat(backend.acquires.get(0).tokens())
                .as("tokens for a lone caller")
                .isOne();
        leases.forEach(Lease::close);
    }

    @Test
    void sharedInsideSharedAndInsideExclusiveIsTheSameLease() {
        try (Lease outer = engine.acquire(shared);
                Lease inner = engine.acquire(shared.permits(1))) {
            assertThat(inner.fencingToken()).isEqualTo(outer.fencingToken());
        }
        try (Lease outer = engine.acquire(order);
                Lease inner = engine.acquire(shared)) {
            assertThat(inner.fencingToken()).isEqualTo(outer.fencingToken());
            assertThat(inner.mode()).isEqualTo(LockMode.EXCLUSIVE);
        }
    }

    @Test
    void exclusiveInsideSharedThrowsAtOnce() {
        try (Lease outer = engine.acquire(shared)) {
            assertThatThrownBy(() -> engine.acquire(order))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("'order:42'")
                    .hasMessageContaining("wait for itself");
            assertThatThrownBy(() -> engine.tryAcquire(order)).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> engine.startCall(List.of(order)).granted().join())
                    .hasCauseInstanceOf(IllegalStateException.class);
            assertThat(outer.isHeld()).isTrue();
        }
        assertThat(backend.requests).containsExactly("acquire", "release");
    }

    @Test
    void exclusiveInsideALostSharedLeaseSaysThatItWasLost() {
        try (Lease lost = engine.acquire(shared)) {
            store.forceRelease("order:42").join();
            time.pass(ofSeconds(10));
            assertThat(lost.isHeld()).isFalse();
            assertThatThrownBy(() -> engine.acquire(order)).isInstanceOf(LockLostException.class);
        }
    }

    @Test
    void waitingSharedCallersAreCountedByTheirLock() {
        Lease writer = other.acquire(order);
        CompletableFuture<Lease> first = engine.acquireAsync(shared);
        CompletableFuture<Lease> second = engine.acquireAsync(shared);
        CompletableFuture<Lease> third = engine.acquireAsync(order);

        assertThat(engine.waiting()).containsOnlyKeys("order:42").containsEntry("order:42", 3);

        writer.close();
        first.join().close();
        second.join().close();
        third.join().close();
    }

    @Test
    void slowStoreGetsItsTimeThoughOtherReadersHaveTheLock() {
        Lease reader = other.acquire(shared);
        backend.delay(time, ofMillis(300));

        CompletableFuture<Lease> second = engine.acquireAsync(shared.waitTime(ofMillis(50)));
        time.pass(ofMillis(400));

        assertThat(second).isCompleted();
        second.join().close();
        reader.close();
        time.pass(ofSeconds(1));
    }

    @Test
    void callerBehindAWaitingWriterLearnsThatOthersCameFirst() {
        Lease reader = other.acquire(shared);
        CompletableFuture<Lease> writer = other.acquireAsync(order);

        CompletableFuture<Lease> late = engine.acquireAsync(shared.waitTime(ofSeconds(2)));
        time.pass(ofSeconds(2));

        assertThatThrownBy(late::join).hasCauseInstanceOf(LockNotAcquiredException.class);
        reader.close();
        writer.join().close();
    }
}
