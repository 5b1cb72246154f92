package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class ForceReleaseClauses extends Clauses {

    ForceReleaseClauses(Supplier<Scene> scenes) {
        super(scenes);
    }

    @Test
    @DisplayName("revokes the lock and returns a token greater than the holder's")
    void takesTheLock() {
        LockGrant grant = scene.grant(one, scene.claim());

        long token = scene.resultOf(two.forceRelease(name));

        assertThat(token).isGreaterThan(grant.token() + grant.tokens() - 1);
        assertThat(scene.renew(one, grant)).isEqualTo(new Renewal.NotHeld());
        assertThat(scene.release(one, grant.claim())).isFalse();
        assertThat(scene.holderOf(name)).isEmpty();
    }

    @Test
    @DisplayName("grants the lock to the next waiter, with a token greater than the returned one")
    void movesTheQueue() {
        scene.grant(one, scene.claim());
        CompletableFuture<Optional<LockGrant>> waiting = scene.queue(two, scene.waitingClaim());

        long token = scene.resultOf(one.forceRelease(name));

        assertThat(scene.resultOf(waiting).orElseThrow().token()).isGreaterThan(token);
    }

    @Test
    @DisplayName("of a free lock returns a token greater than the last one")
    void ofAFreeLock() {
        LockGrant grant = scene.grant(one, scene.claim());
        scene.release(one, grant.claim());

        long token = scene.resultOf(two.forceRelease(name));

        assertThat(token).isGreaterThan(grant.token());
        assertThat(scene.grant(one, scene.claim()).token()).isGreaterThan(token);
    }
}
