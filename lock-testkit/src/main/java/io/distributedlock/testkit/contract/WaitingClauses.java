package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class WaitingClauses extends Clauses {

    /** Stores count in whole milliseconds; some round down. */
    private static final Duration ROUNDING = Duration.ofMillis(5);

    WaitingClauses(Supplier<Scene> scenes) {
        super(scenes);
    }

    @Test
    @DisplayName("lasts as long as the wait time, and no longer")
    void honoursTheWaitTime() {
        Duration waitTime = Duration.ofMillis(400);
        scene.grant(one, scene.claim());
        long before = System.nanoTime();

        assertThat(scene.resultOf(
                        scene.send(two, scene.claim().withWaitTime(waitTime)), waitTime.plus(scene.fixture.timeout())))
                .isEmpty();

        assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThanOrEqualTo(waitTime.minus(ROUNDING));
    }

    @Test
    @DisplayName("does not happen with a wait time of zero")
    void zeroDoesNotWait() {
        scene.grant(one, scene.claim());

        assertThat(scene.tryAcquire(two, scene.claim())).isEmpty();
        assertThat(scene.tryAcquire(one, scene.claim())).isEmpty();
    }

    @Test
    @DisplayName("ends when the holder releases the lock")
    void endsWithTheRelease() {
        LockGrant grant = scene.grant(one, scene.claim());
        LockClaim waiter = scene.waitingClaim();
        CompletableFuture<Optional<LockGrant>> waiting = scene.queue(two, waiter);
        assertThat(waiting).isNotDone();

        scene.release(one, grant.claim());

        scene.whileHeld(
                scene.resultOf(waiting).orElseThrow(),
                () -> assertThat(scene.holderOf(name)).contains(waiter.holder()));
    }

    @Test
    @DisplayName("ends when a holder on the same client releases the lock")
    void endsWithTheReleaseOfTheSameClient() {
        LockGrant grant = scene.grant(one, scene.claim());
        CompletableFuture<Optional<LockGrant>> waiting = scene.queue(one, scene.waitingClaim());

        scene.release(one, grant.claim());

        assertThat(scene.resultOf(waiting)).isPresent();
    }

    @Test
    @DisplayName("ends when the lease of a dead holder expires")
    void endsWithTheLease() throws Exception {
        Duration lease = scene.fixture.hasLeasePerLock() ? scene.fixture.shortLease() : scene.longLease();
        scene.grant(one, scene.claim().withLeaseTime(lease));
        CompletableFuture<Optional<LockGrant>> waiting = scene.queue(two, scene.waitingClaim());

        if (!scene.fixture.hasLeasePerLock()) {
            scene.fixture.expire(name);
        }

        assertThat(scene.resultOf(waiting, scene.fixture.shortLease().plus(scene.fixture.timeout())))
                .isPresent();
    }

    @Test
    @DisplayName("ends within its wait time when the store drops the holder without a notification")
    void endsWhenTheHolderIsDropped() throws Exception {
        scene.grant(one, scene.claim());
        LockClaim waiter = scene.claim().withWaitTime(scene.fixture.baseTimeout());
        CompletableFuture<Optional<LockGrant>> waiting = scene.queue(two, waiter);

        scene.fixture.expire(name);

        assertThat(scene.resultOf(waiting, waiter.waitTime().plus(scene.fixture.timeout())))
                .isPresent();
    }

    @Test
    @DisplayName("ends within its wait time when the store loses all its data, including the queue")
    void endsWhenAllIsLost() throws Exception {
        assumeTrue(scene.fixture.canLoseData(), "this store does not lose data");
        scene.grant(one, scene.claim());
        LockClaim waiter = scene.claim().withWaitTime(scene.fixture.baseTimeout());
        CompletableFuture<Optional<LockGrant>> waiting = scene.queue(two, waiter);

        scene.fixture.loseData();

        assertThat(scene.resultOf(waiting, waiter.waitTime().plus(scene.fixture.timeout())))
                .isPresent();
    }

    @Test
    @DisplayName("ends for all claims in turn")
    void servesEveryWaiter() {
        LockGrant grant = scene.grant(one, scene.claim());
        List<CompletableFuture<Boolean>> waiters = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            LockBackend backend = i % 2 == 0 ? one : two;
            LockClaim waiter = scene.waitingClaim();
            waiters.add(scene.send(backend, waiter)
                    .thenComposeAsync(granted -> granted.isPresent()
                            ? backend.release(waiter, Duration.ZERO)
                                    .thenApply(had -> had || Scene.hasExpired(granted.get()))
                            : CompletableFuture.completedFuture(false)));
        }

        scene.release(one, grant.claim());

        assertThat(waiters)
                .allSatisfy(waiter -> assertThat(scene.resultOf(waiter)).isTrue());
    }

    @Test
    @DisplayName("ends in FIFO order")
    void isFair() {
        assumeFairQueue();
        LockGrant grant = scene.grant(one, scene.claim());
        List<LockClaim> claims = new ArrayList<>();
        List<CompletableFuture<Optional<LockGrant>>> waiting = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            claims.add(scene.waitingClaim());
            waiting.add(scene.queue(i % 2 == 0 ? one : two, claims.get(i)));
        }

        scene.watchForStalls();
        scene.release(one, grant.claim());

        for (int i = 0; i < 6; i++) {
            List<CompletableFuture<Optional<LockGrant>>> later = waiting.subList(i + 1, 6);
            LockGrant next = scene.inTurn(waiting.get(i), later);
            scene.whileHeld(next, () -> assertThat(later).noneMatch(CompletableFuture::isDone));
            scene.release(i % 2 == 0 ? one : two, claims.get(i));
        }
    }

    @Test
    @DisplayName("for one lock does not delay another lock")
    void blocksNobodyElse() {
        scene.grant(one, scene.claim());
        for (int i = 0; i < 20; i++) {
            assertThat(scene.send(one, scene.waitingClaim())).isNotDone();
        }

        for (int i = 0; i < 20; i++) {
            LockGrant other = scene.grant(one, scene.claim(name + "-" + i));
            scene.release(one, other.claim());
        }
    }
}
