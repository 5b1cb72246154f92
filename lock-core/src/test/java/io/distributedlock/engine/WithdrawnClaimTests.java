package io.distributedlock.engine;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.SwitchableBackend.Line;
import io.distributedlock.spi.LockClaim;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A call meets a grant of its own instance, which was given up and whose release is still being retried. */
class WithdrawnClaimTests extends EngineFixture {

    private final LockRequest attempt = order.waitTime(ZERO);

    private CompletableFuture<Lease> callAfterAWithdrawal() {
        backend.line = Line.REPLIES_LOST;
        CompletableFuture<Lease> first = engine.acquireAsync(attempt);
        backend.line = Line.DOWN;
        first.cancel(false);
        backend.line = Line.UP;

        CompletableFuture<Lease> call = engine.acquireAsync(attempt);
        call.thenAccept(Lease::releaseAsync);
        time.pass(ofSeconds(2));
        return call;
    }

    @Test
    void freeLockIsGranted() {
        assertThat(callAfterAWithdrawal()).isCompleted();
        assertThat(backend.acquires)
                .filteredOn(claim -> claim.name().equals(order.name()))
                .extracting(LockClaim::holder)
                .doesNotHaveDuplicates();
    }

    @Test
    void laterWithdrawalsDoNotDelayARefusal() {
        LockRequest permit = attempt.permits(2);
        List<Lease> held = List.of(
                other.acquireAsync(permit).join(), other.acquireAsync(permit).join());
        backend.delay(time, ofMillis(20));
        engine.acquireAsync(permit).cancel(false);

        CompletableFuture<Lease> call = engine.acquireAsync(permit);
        for (int i = 0; i < 20; i++) {
            engine.acquireAsync(permit).cancel(false);
            time.pass(ofMillis(5));
        }

        assertThat(call).isCompletedExceptionally();
        held.forEach(Lease::close);
        time.pass(ofSeconds(1));
    }

    @Test
    void lockOfAnotherHolderIsRefused() {
        try (Lease _ = other.acquire(order)) {
            assertThat(callAfterAWithdrawal())
                    .failsWithin(ZERO)
                    .withThrowableThat()
                    .withCauseInstanceOf(LockNotAcquiredException.class);
        }
    }
}
