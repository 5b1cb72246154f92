package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class TidinessClauses extends Clauses {

    /** How many locks are in flight at a time. */
    private static final int WINDOW = 100;

    TidinessClauses(Supplier<Scene> scenes) {
        super(scenes);
    }

    @Test
    @DisplayName("by released locks, however many names were used")
    void manyNames() {
        int names = scene.fixture.manyNames();
        for (int from = 0; from < names; from += WINDOW) {
            CompletableFuture<?>[] cycles = new CompletableFuture<?>[Math.min(WINDOW, names - from)];
            for (int i = 0; i < cycles.length; i++) {
                LockClaim claim = scene.claim(name + "-" + (from + i));
                cycles[i] = one.acquire(claim).thenCompose(grant -> {
                    assertThat(grant).isPresent();
                    return one.release(claim, Duration.ZERO);
                });
            }
            scene.resultOf(
                    CompletableFuture.allOf(cycles), scene.fixture.baseTimeout().multipliedBy(4));
        }

        scene.assertNothingIsLeft();
    }

    @Test
    @DisplayName("by waiters that timed out")
    void timedOutQueue() {
        Duration waitTime = Duration.ofSeconds(2);
        LockGrant grant = scene.grant(one, scene.claim());
        CompletableFuture<?>[] waiters = new CompletableFuture<?>[20];
        for (int i = 0; i < waiters.length; i++) {
            LockClaim waiter = scene.claim().withWaitTime(waitTime.plusMillis(10L * i));
            waiters[i] = (i % 2 == 0 ? one : two).acquire(waiter);
        }
        scene.resultOf(CompletableFuture.allOf(waiters), waitTime.plusSeconds(1).plus(scene.fixture.timeout()));

        assertThat(scene.waiters(name)).isZero();
        scene.release(one, grant.claim());

        scene.assertNothingIsLeft();
    }

    @Test
    @DisplayName("by withdrawn claims")
    void withdrawnQueue() {
        LockGrant grant = scene.grant(one, scene.claim());
        for (int i = 0; i < 20; i++) {
            LockClaim waiter = scene.waitingClaim();
            CompletableFuture<?> waiting = (i % 2 == 0 ? one : two).acquire(waiter);
            scene.release(i % 2 == 0 ? one : two, waiter);
            scene.resultOf(waiting);
        }

        assertThat(scene.waiters(name)).isZero();
        scene.release(one, grant.claim());

        scene.assertNothingIsLeft();
    }

    @Test
    @DisplayName("by a holder that died")
    void deadHolder() throws Exception {
        scene.grant(one, scene.claim());

        scene.fixture.expire(name);

        scene.assertNothingIsLeft();
    }

    @Test
    @DisplayName("by a client that was closed while waiting")
    void closedClient() {
        LockGrant grant = scene.grant(one, scene.claim());
        for (int i = 0; i < 3; i++) {
            // Not tracked by the scene, because a closed client cannot release anything.
            assertThat(two.acquire(scene.waitingClaim())).isNotDone();
        }

        two.close();

        assertThat(scene.release(one, grant.claim())).isTrue();
        scene.grant(one, scene.claim());
    }
}
