package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

abstract class WithdrawalClauses extends Clauses {

    WithdrawalClauses(Supplier<Scene> scenes) {
        super(scenes);
    }

    @Test
    @DisplayName("completes its acquire with an empty result")
    void completesEmpty() {
        scene.grant(one, scene.claim());
        LockClaim waiter = scene.waitingClaim();
        CompletableFuture<Optional<LockGrant>> waiting = scene.queue(two, waiter);

        assertThat(scene.release(two, waiter)).as("had a grant").isFalse();

        assertThat(scene.resultOf(waiting)).isEmpty();
    }

    @Test
    @DisplayName("is never granted later")
    void neverWins() {
        LockGrant grant = scene.grant(one, scene.claim());
        LockClaim waiter = scene.waitingClaim();
        CompletableFuture<Optional<LockGrant>> waiting = scene.queue(two, waiter);
        scene.release(two, waiter);

        scene.release(one, grant.claim());

        scene.grant(one, scene.claim());
        assertThat(scene.resultOf(waiting)).isEmpty();
    }

    @RepeatedTest(10)
    @DisplayName("never keeps the lock when the withdrawal races with its grant")
    void neverWinsInARace() {
        LockGrant grant = scene.grant(one, scene.claim());
        LockClaim waiter = scene.waitingClaim();
        CompletableFuture<Optional<LockGrant>> waiting = scene.queue(two, waiter);

        CompletableFuture<Boolean> freed = Scene.onNewThread(() -> scene.release(one, grant.claim()));
        CompletableFuture<Boolean> withdrawn = Scene.onNewThread(() -> scene.release(two, waiter));

        assertThat(scene.resultOf(freed)).isTrue();
        boolean hadGrant = scene.resultOf(withdrawn);
        scene.resultOf(waiting)
                .ifPresent(granted -> scene.whileHeld(
                        granted,
                        () -> assertThat(hadGrant)
                                .as("granted before the withdrawal")
                                .isTrue()));
        scene.grant(one, scene.claim());
    }

    @Test
    @DisplayName("whose reply has not arrived yet leaves the lock free")
    void rightBehindItsAcquire() {
        LockClaim claim = scene.waitingClaim();
        CompletableFuture<Optional<LockGrant>> requested = scene.send(one, claim);
        CompletableFuture<Boolean> withdrawn = one.release(claim, Duration.ZERO);

        boolean hadGrant = scene.resultOf(withdrawn);
        if (scene.resultOf(requested).isPresent()) {
            assertThat(hadGrant).as("granted before the withdrawal").isTrue();
        }
        assertThat(scene.holderOf(name)).isEmpty();
        scene.grant(two, scene.claim());
    }

    @Test
    @DisplayName("that timed out is never granted later")
    void timedOutNeverWins() {
        LockGrant grant = scene.grant(one, scene.claim());
        assertThat(scene.tryAcquire(two, scene.claim().withWaitTime(Duration.ofMillis(200))))
                .isEmpty();

        scene.release(one, grant.claim());

        scene.grant(one, scene.claim());
    }

    @Test
    @DisplayName("leaves the other claims in the queue")
    void leavesOthers() {
        LockGrant grant = scene.grant(one, scene.claim());
        LockClaim leaving = scene.waitingClaim();
        CompletableFuture<Optional<LockGrant>> left = scene.queue(two, leaving);
        CompletableFuture<Optional<LockGrant>> staying = scene.queue(two, scene.waitingClaim());
        CompletableFuture<Optional<LockGrant>> elsewhere = scene.queue(one, scene.waitingClaim());

        scene.release(two, leaving);
        scene.release(one, grant.claim());

        assertThat(scene.resultOf(left)).isEmpty();
        CompletableFuture<?> next = CompletableFuture.anyOf(staying, elsewhere);
        assertThat(scene.resultOf(next)).isInstanceOf(Optional.class).isNotEqualTo(Optional.empty());
    }

    @Test
    @DisplayName("may never have been sent")
    void unknownClaim() {
        assertThat(scene.release(one, scene.claim())).isFalse();
    }
}
