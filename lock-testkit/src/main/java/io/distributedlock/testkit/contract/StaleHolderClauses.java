package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class StaleHolderClauses extends Clauses {

    StaleHolderClauses(Supplier<Scene> scenes) {
        super(scenes);
    }

    @Test
    @DisplayName("does not affect the new holder with a late release")
    void lateReleaseTakesNothing() throws Exception {
        LockGrant stale = scene.grant(one, scene.claim());
        scene.fixture.expire(name);
        LockGrant fresh = scene.grant(two, scene.claim());

        assertThat(scene.release(one, stale.claim())).isFalse();

        assertThat(scene.holderOf(name)).contains(fresh.claim().holder());
        assertThat(scene.renew(two, fresh)).isInstanceOf(Renewal.Renewed.class);
    }

    @Test
    @DisplayName("cannot renew while another holds the lock")
    void lateRenewalIsRefused() throws Exception {
        LockGrant stale = scene.grant(one, scene.claim());
        scene.fixture.expire(name);
        LockGrant fresh = scene.grant(two, scene.claim());

        assertThat(scene.renew(one, stale)).isEqualTo(new Renewal.NotHeld());

        assertThat(scene.holderOf(name)).contains(fresh.claim().holder());
        assertThat(scene.renew(two, fresh)).isInstanceOf(Renewal.Renewed.class);
    }

    @Test
    @DisplayName("does not revive its lost lock with a late renewal")
    void lateRenewalDoesNotRevive() throws Exception {
        LockGrant stale = scene.grant(one, scene.claim());
        scene.fixture.expire(name);

        assertThat(scene.renew(one, stale)).isEqualTo(new Renewal.NotHeld());

        assertThat(scene.holderOf(name)).isEmpty();
        scene.grant(two, scene.claim());
    }

    @Test
    @DisplayName("does not revive a released lock with a late renewal")
    void renewalAfterReleaseDoesNotRevive() {
        LockGrant stale = scene.grant(one, scene.claim());
        scene.release(one, stale.claim());

        assertThat(scene.renew(one, stale)).isEqualTo(new Renewal.NotHeld());

        assertThat(scene.holderOf(name)).isEmpty();
        scene.grant(two, scene.claim());
    }

    @Test
    @DisplayName("cannot renew with an old token after the same claim was granted again")
    void renewalComparesTheToken() throws Exception {
        LockClaim claim = scene.claim();
        LockGrant stale = scene.grant(one, claim);
        scene.fixture.expire(name);
        LockGrant fresh = scene.grant(one, claim);

        assertThat(fresh.token()).isGreaterThan(stale.token());
        assertThat(scene.renew(one, stale)).isEqualTo(new Renewal.NotHeld());
        assertThat(scene.renew(one, fresh)).isInstanceOf(Renewal.Renewed.class);
    }

    @Test
    @DisplayName("that never held the lock cannot release it")
    void foreignReleaseFreesNothing() {
        LockGrant grant = scene.grant(one, scene.claim());

        assertThat(scene.release(one, scene.claim())).isFalse();
        assertThat(scene.release(two, scene.claim())).isFalse();

        assertThat(scene.holderOf(name)).contains(grant.claim().holder());
        assertThat(scene.tryAcquire(two, scene.claim())).isEmpty();
    }
}
