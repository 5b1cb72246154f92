package io.distributedlock.engine;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockBackendException;
import io.distributedlock.engine.SwitchableBackend.Line;
import io.distributedlock.spi.LockClaim;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FailingStoreTests extends EngineFixture {

    @Test
    void failedClaimIsRetriedWithTheSameHolder() {
        backend.line = Line.REPLIES_LOST;
        CompletableFuture<Lease> acquiring = engine.acquireAsync(order);
        time.pass(ofMillis(100));
        backend.line = Line.UP;
        time.pass(ofSeconds(1));
        assertThat(acquiring).isCompleted();
        List<String> holders = backend.acquires.stream()
                .filter(claim -> claim.name().equals(order.name()))
                .map(LockClaim::holder)
                .toList();
        assertThat(holders).hasSizeGreaterThan(1).containsOnly(holders.get(0));
        acquiring.join().close();
    }

    @Test
    void waitEndsWithTheCauseWhenTheStoreIsDown() {
        backend.line = Line.DOWN;
        CompletableFuture<Lease> acquiring = engine.acquireAsync(order.waitTime(ofSeconds(2)));
        time.pass(ofSeconds(3));
        assertThatThrownBy(acquiring::join)
                .hasCauseInstanceOf(LockBackendException.class)
                .hasMessageContaining("order:42")
                .hasMessageContaining("Test store at nowhere:1")
                .hasMessageContaining("Connection refused");
        backend.line = Line.UP;
    }

    @Test
    void ownUnconfirmedGrantDoesNotCountAsAnotherHolder() {
        backend.inspecting = _ -> store.inspect("order:42");
        backend.line = Line.REPLIES_LOST;
        CompletableFuture<Lease> acquiring = engine.acquireAsync(order.waitTime(ofSeconds(2)));
        time.pass(ofSeconds(3));
        assertThatThrownBy(acquiring::join)
                .hasCauseInstanceOf(LockBackendException.class)
                .hasMessageContaining("Connection reset");
        backend.line = Line.UP;
    }

    @Test
    void callerThatDoesNotWaitGivesTheStoreThreeSeconds() {
        backend.line = Line.DOWN;
        CompletableFuture<Lease> acquiring = engine.acquireAsync(order.waitTime(ZERO));
        time.pass(ofMillis(2_900));
        assertThat(acquiring).isNotDone();
        time.pass(ofMillis(100));
        assertThatThrownBy(acquiring::join)
                .hasCauseInstanceOf(LockBackendException.class)
                .hasMessageContaining("Connection refused");
        backend.line = Line.UP;
    }

    @Test
    void callerThatDoesNotWaitGetsTheLockOfAStoreThatIsBackWithinThreeSeconds() {
        backend.line = Line.DOWN;
        CompletableFuture<Lease> acquiring = engine.acquireAsync(order.waitTime(ZERO));
        time.pass(Duration.ofSeconds(2));
        backend.line = Line.UP;
        time.pass(ofMillis(900));
        assertThat(acquiring).isCompleted();
        acquiring.join().close();
    }

    @Test
    void unconfirmedGrantIsReleased() {
        backend.line = Line.REPLIES_LOST;
        CompletableFuture<Lease> acquiring = engine.acquireAsync(order.waitTime(ZERO));
        time.pass(ofSeconds(3));
        assertThatThrownBy(acquiring::join).hasCauseInstanceOf(LockBackendException.class);
        backend.line = Line.UP;
        time.pass(ofSeconds(2));
        other.acquire(order).close();
    }

    @Test
    void unresponsiveStoreDoesNotCountAsATakenLock() {
        backend.line = Line.UNRESPONSIVE;
        CompletableFuture<Lease> acquiring = engine.acquireAsync(order.waitTime(ofSeconds(2)));

        time.pass(ofSeconds(5)); // the wait time, and a probe
        assertThatThrownBy(acquiring::join).hasCauseInstanceOf(LockBackendException.class);
        backend.line = Line.UP;
    }
}
