package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockInfo;
import io.distributedlock.LockMode;
import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class InspectionClauses extends Clauses {

    InspectionClauses(Supplier<Scene> scenes) {
        super(scenes);
    }

    @Test
    @DisplayName("shows no holder and no waiter for a free lock")
    void showsAFreeLock() {
        LockInfo info = scene.resultOf(one.inspect(name));

        assertThat(info.name()).isEqualTo(name);
        assertThat(info.holders()).isEmpty();
        assertThat(info.waiters()).isEmpty();
    }

    @Test
    @DisplayName("shows the holder to every client")
    void showsTheHolder() {
        LockGrant grant = scene.grant(one, scene.claim());

        LockInfo info = scene.resultOf(two.inspect(name));

        assertThat(info.name()).isEqualTo(name);
        assertThat(info.holders()).singleElement().satisfies(holder -> {
            assertThat(holder.holder()).isEqualTo(grant.claim().holder());
            assertThat(holder.fencingToken()).isEqualTo(grant.token());
            assertThat(holder.mode()).isEqualTo(LockMode.EXCLUSIVE);
            assertThat(holder.info()).isIn(null, grant.claim().info());
        });
    }

    @Test
    @DisplayName("shows the number of waiters")
    void showsWaiters() {
        assumeFairQueue();
        scene.grant(one, scene.claim());
        assertThat(scene.queue(one, scene.waitingClaim())).isNotDone();
        assertThat(scene.queue(two, scene.waitingClaim())).isNotDone();

        assertThat(scene.resultOf(one.inspect(name)).waiters()).hasSize(2);
    }

    @Test
    @DisplayName("of the store itself reports its latency")
    void checks() {
        BackendStatus status = scene.resultOf(one.check());

        assertThat(status.roundTrip()).isGreaterThanOrEqualTo(Duration.ZERO);
        assertThat(one.description()).isNotBlank();
    }
}
