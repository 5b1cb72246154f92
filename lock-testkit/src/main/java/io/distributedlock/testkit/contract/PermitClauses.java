package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class PermitClauses extends Clauses {

    PermitClauses(Supplier<Scene> scenes) {
        super(scenes);
    }

    @Test
    @DisplayName("has as many holders as permits across all clients, and no more")
    void hasAsManyHoldersAsPermits() {
        hold(one, 3);
        hold(two, 3);
        hold(two, 3);

        assertThat(scene.tryAcquire(one, scene.shared(3))).isEmpty();
        assertThat(scene.tryAcquire(two, scene.shared(3))).isEmpty();
    }

    @Test
    @DisplayName("is granted to a waiter as soon as any client releases a permit")
    void wakesAWaiter() {
        LockClaim first = hold(one, 2);
        hold(two, 2);
        CompletableFuture<Optional<LockGrant>> waiting = scene.queue(two, scene.withLongWait(scene.shared(2)));
        assertThat(waiting).isNotDone();

        scene.release(one, first);

        assertThat(scene.resultOf(waiting)).isPresent();
    }

    @Test
    @DisplayName("counts correctly when a permit is released twice, or was never held")
    void countsAReleaseOnce() {
        LockClaim first = hold(one, 2);
        hold(two, 2);
        assertThat(scene.release(one, first)).isTrue();
        assertThat(scene.release(one, first)).isFalse();
        assertThat(scene.release(two, scene.shared(2))).isFalse();

        hold(one, 2);

        assertThat(scene.tryAcquire(two, scene.shared(2))).isEmpty();
    }

    @Test
    @DisplayName("counts each claim against its own permit limit")
    void countsAgainstEachClaimsLimit() {
        LockClaim first = hold(one, 4);
        LockClaim second = hold(two, 4);
        hold(one, 4);

        assertThat(scene.tryAcquire(one, scene.shared(2)))
                .as("lowered to 2, held by 3")
                .isEmpty();
        hold(two, 4);
        scene.release(one, first);
        assertThat(scene.tryAcquire(one, scene.shared(2)))
                .as("lowered to 2, held by 3")
                .isEmpty();
        scene.release(two, second);
        assertThat(scene.tryAcquire(one, scene.shared(2)))
                .as("lowered to 2, held by 2")
                .isEmpty();

        hold(one, 3);
    }

    @Test
    @DisplayName("can be held exclusively only while no permit is held, and then grants none")
    void excludesWriters() {
        LockClaim permit = hold(one, 5);
        assertThat(scene.tryAcquire(two, scene.claim())).isEmpty();
        scene.release(one, permit);

        scene.grant(two, scene.claim());

        assertThat(scene.tryAcquire(one, scene.shared(5))).isEmpty();
    }

    @Test
    @DisplayName("reclaims the permit of a dead holder when its lease expires")
    void getsThePermitOfADeadHolderBack() {
        assumeLeasePerLock();
        Duration lease = scene.fixture.shortLease();
        hold(two, 2);
        scene.grant(one, scene.shared(2).withLeaseTime(lease));

        CompletableFuture<Optional<LockGrant>> waiting = scene.queue(two, scene.withLongWait(scene.shared(2)));

        assertThat(scene.resultOf(waiting, lease.plus(scene.fixture.timeout()))).isPresent();
    }

    @Test
    @DisplayName("never has too many holders when two clients contend for it")
    void limitsHoldersUnderContention() {
        new Contention(scene).ofReadersAndWriters(3);
    }

    private LockClaim hold(LockBackend backend, int permits) {
        return scene.grant(backend, scene.shared(permits)).claim();
    }
}
