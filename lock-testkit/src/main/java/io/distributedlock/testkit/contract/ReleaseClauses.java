package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class ReleaseClauses extends Clauses {

    ReleaseClauses(Supplier<Scene> scenes) {
        super(scenes);
    }

    @Test
    @DisplayName("reports whether there was a grant, and is idempotent")
    void isIdempotent() {
        LockGrant grant = scene.grant(one, scene.claim());

        assertThat(scene.release(one, grant.claim())).isTrue();
        assertThat(scene.release(one, grant.claim())).isFalse();
        assertThat(scene.release(one, grant.claim())).isFalse();
    }

    @Test
    @DisplayName("frees the lock for all clients immediately")
    void frees() {
        LockGrant grant = scene.grant(one, scene.claim());
        scene.release(one, grant.claim());

        LockGrant next = scene.grant(two, scene.claim());
        scene.release(two, next.claim());

        scene.grant(one, scene.claim());
    }

    @Test
    @DisplayName("that is retried late does not affect the next holder")
    void repeatedLate() {
        LockGrant grant = scene.grant(one, scene.claim());
        scene.release(one, grant.claim());
        LockGrant next = scene.grant(one, scene.claim());

        assertThat(scene.release(one, grant.claim())).isFalse();

        assertThat(scene.holderOf(name)).contains(next.claim().holder());
    }

    @Test
    @DisplayName("with a follow-up claim grants the lock to that claim")
    void letsTheNextFollow() {
        LockGrant grant = scene.grant(one, scene.claim());
        LockClaim next = scene.claim();

        CompletableFuture<Boolean> released = one.release(grant.claim(), Duration.ZERO);
        CompletableFuture<Optional<LockGrant>> acquired = scene.send(one, next);

        assertThat(scene.resultOf(released)).isTrue();
        LockGrant second = scene.resultOf(acquired).orElseThrow();
        assertThat(second.token()).isGreaterThan(grant.token());
        assertThat(scene.holderOf(name)).contains(next.holder());
    }

    @Test
    @DisplayName("with a follow-up claim lets earlier waiters go first")
    void letsOthersGoFirst() {
        assumeFairQueue();
        LockGrant grant = scene.grant(one, scene.claim());
        LockClaim waiter = scene.waitingClaim();
        CompletableFuture<Optional<LockGrant>> waiting = scene.queue(two, waiter);
        LockClaim next = scene.waitingClaim();

        scene.watchForStalls();
        CompletableFuture<Boolean> released = one.release(grant.claim(), Duration.ZERO);
        CompletableFuture<Optional<LockGrant>> acquired = scene.send(one, next);

        assertThat(scene.resultOf(released)).isTrue();
        scene.whileHeld(
                scene.inTurn(waiting, List.of(acquired)),
                () -> assertThat(acquired).isNotDone());
        scene.release(two, waiter);
        assertThat(scene.resultOf(acquired)).isPresent();
    }
}
