package io.distributedlock.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.LockRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A call that ends with an error leaves no waiter, which would get the lock and keep it. The fixture checks that. */
class ErrorWhileWaitingTests extends EngineFixture {

    private final Error error = new StackOverflowError();

    @BeforeEach
    void failTheNextRequest() {
        backend.onAcquire = _ -> {
            backend.onAcquire = _ -> {};
            throw error;
        };
    }

    private void assertThatLockIsUsable() {
        assertThat(engine.waiting()).isEmpty();
        engine.tryAcquire(order).orElseThrow().close();
    }

    @Test
    void blockingCall() {
        assertThatThrownBy(() -> engine.acquire(order)).isSameAs(error);
        assertThatLockIsUsable();
    }

    @Test
    void asynchronousCall() {
        assertThat(engine.acquireAsync(order).exceptionNow()).isSameAs(error);
        assertThatLockIsUsable();
    }

    @Test
    void group() {
        assertThatThrownBy(() -> engine.acquireAll(List.of(order, LockRequest.of("stock:7"))))
                .isSameAs(error);
        assertThatLockIsUsable();
    }

    @Test
    void callOfNoThread() {
        assertThat(engine.startCall(List.of(order)).granted()).isCompletedExceptionally();
        assertThatLockIsUsable();
    }
}
