package io.distributedlock.engine;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockBackendException;
import io.distributedlock.engine.SwitchableBackend.Line;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NoWaitTests extends EngineFixture {

    @Test
    void callerThatDoesNotWaitIsRefusedWithoutARequestWhenThisInstanceHasTheLock() {
        CompletableFuture<Lease> held = engine.acquireAsync(order);
        assertThat(engine.tryAcquire(order)).isEmpty();
        assertThat(backend.acquires).hasSize(1);
        held.join().close();
    }

    @Test
    void callerThatDoesNotWaitSendsAClaimWhenThisInstanceHasALostLease() {
        Lease lost = engine.acquireAsync(order).join();
        time.pause(ofSeconds(20));
        engine.tryAcquire(order).orElseThrow().close();
        lost.close();
    }

    @Test
    void callerThatDoesNotWaitFailsAfterASecondWithoutAReplyAndAProbe() {
        backend.line = Line.UNRESPONSIVE;
        CompletableFuture<Lease> acquiring = engine.acquireAsync(order.waitTime(ZERO));

        time.pass(ofSeconds(4));
        assertThatThrownBy(acquiring::join)
                .hasCauseInstanceOf(LockBackendException.class)
                .hasMessageContaining("Test store at nowhere:1")
                .hasMessageContaining("no reply within 4s");
        backend.line = Line.UP;
    }
}
