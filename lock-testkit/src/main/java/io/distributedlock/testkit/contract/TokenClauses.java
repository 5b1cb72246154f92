package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class TokenClauses extends Clauses {

    TokenClauses(Supplier<Scene> scenes) {
        super(scenes);
    }

    @Test
    @DisplayName("increase across releases, whichever client acquires the lock")
    void increaseAcrossReleases() {
        long last = 0;
        for (int i = 0; i < 20; i++) {
            LockBackend backend = i % 3 == 0 ? two : one;
            LockGrant grant = scene.grant(backend, scene.claim());
            assertThat(grant.token()).isGreaterThan(last);
            last = lastOf(grant);
            scene.release(backend, grant.claim());
        }
    }

    @Test
    @DisplayName("increase across the expiry of a dead holder's lease")
    void increaseAcrossExpiry() throws Exception {
        LockGrant first = scene.grant(one, scene.claim());
        scene.fixture.expire(name);
        LockGrant second = scene.grant(one, scene.claim());
        scene.fixture.expire(name);
        LockGrant third = scene.grant(two, scene.claim());

        assertThat(second.token()).isGreaterThan(lastOf(first));
        assertThat(third.token()).isGreaterThan(lastOf(second));
    }

    @Test
    @DisplayName("increase when the lock is handed to a waiter")
    void increaseAcrossHandOff() {
        LockGrant first = scene.grant(one, scene.claim());
        LockClaim waiter = scene.waitingClaim();
        CompletableFuture<Optional<LockGrant>> waiting = scene.queue(two, waiter);
        scene.release(one, first.claim());
        LockGrant second = scene.resultOf(waiting).orElseThrow();
        assertThat(scene.renew(two, second)).isInstanceOf(Renewal.Renewed.class);
        scene.release(two, waiter);
        LockGrant third = scene.grant(one, scene.claim());

        assertThat(second.token()).isGreaterThan(lastOf(first));
        assertThat(third.token()).isGreaterThan(lastOf(second));
    }

    @Test
    @DisplayName("increase across the loss of all data in the store")
    void increaseAcrossDataLoss() throws Exception {
        assumeTrue(scene.fixture.canLoseData(), "this store does not lose data");
        LockGrant first = scene.grant(one, scene.claim());
        scene.fixture.loseData();
        LockGrant second = scene.grant(two, scene.claim());
        scene.release(two, second.claim());
        scene.fixture.loseData();
        LockGrant third = scene.grant(two, scene.claim());

        assertThat(second.token()).isGreaterThan(lastOf(first));
        assertThat(third.token()).isGreaterThan(lastOf(second));
    }

    @Test
    @DisplayName("are positive and fit in 53 bits")
    void fit() {
        LockGrant grant = scene.grant(one, scene.claim());

        assertThat(grant.token()).isBetween(1L, LockGrant.MAX_TOKEN);
        assertThat(lastOf(grant)).isBetween(1L, LockGrant.MAX_TOKEN);
    }

    @Test
    @DisplayName("in a reserved range go to no other holder, after a release or an expiry")
    void rangesDoNotOverlap() throws Exception {
        LockGrant first = scene.grant(one, scene.claim().withTokens(64));
        scene.release(one, first.claim());
        LockGrant second = scene.grant(one, scene.claim().withTokens(64));
        scene.fixture.expire(name);
        LockGrant third = scene.grant(two, scene.claim().withTokens(64));

        assertThat(first.tokens()).isBetween(2, 64);
        assertThat(second.token()).isGreaterThan(lastOf(first));
        assertThat(third.token()).isGreaterThan(lastOf(second));
    }

    private static long lastOf(LockGrant grant) {
        return grant.token() + grant.tokens() - 1;
    }
}
