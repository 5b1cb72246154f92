package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LeaseInfo;
import io.distributedlock.LockListener;
import io.distributedlock.LockLostException;
import io.distributedlock.LockRequest;
import io.distributedlock.LossReason;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.internal.lease.EngineWiring.Deferrable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class LossClauses extends ManagerClauses {

    /** The lock-delay may end this much early: a store's wall clock may have millisecond resolution. */
    private static final Duration WALL_CLOCK_RESOLUTION = Duration.ofMillis(1);

    LossClauses(Supplier<Instances> instances) {
        super(instances);
    }

    @Test
    @DisplayName("is detected at the next renewal: it is no longer held, and its holder is notified")
    void isNoticed() throws Exception {
        Lease lease = one.acquire(both.shortLease());
        CompletableFuture<Boolean> heldWhenNotified =
                lease.lost().thenApply(_ -> lease.isHeld()).toCompletableFuture();

        both.fixture.expire(name);

        assertThat(both.resultOf(heldWhenNotified))
                .as("still held when notified")
                .isFalse();
        assertThat(both.resultOf(lease.lost().toCompletableFuture()))
                .isIn(LossReason.NOT_HELD, LossReason.EXPIRED, LossReason.PAUSED);
        assertThat(lease.remaining()).isEqualTo(Duration.ZERO);
        assertThatThrownBy(lease::ensureHeld)
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining(name);
    }

    @Test
    @DisplayName("is detected when a commit asks for it, and a held one is not taken for lost")
    void isNoticedBeforeACommit() throws Exception {
        try (Lease held = two.acquire(both.request())) {
            confirm(held);
            assertThat(held.isHeld()).isTrue();
        }
        Lease lease = one.acquire(both.request());
        both.fixture.expire(name);

        confirm(lease);

        // On a busy machine, the reply can come after the commit has stopped waiting. The first renewal is due later.
        both.eventually(
                both.fixture.baseTimeout(), () -> assertThat(lease.isHeld()).isFalse());
    }

    private void confirm(Lease lease) {
        both.letPass(Duration.ofMillis(150)); // a recent grant or confirmation is trusted
        Deferrable own = (Deferrable) lease;
        own.confirm(List.of(own));
    }

    @Test
    @DisplayName("is reported to listeners if its release is the first to notice")
    void isReportedByItsRelease() throws Exception {
        CompletableFuture<LossReason> reported = new CompletableFuture<>();
        try (LockEngine engine = both.withListener(new LockListener() {
            @Override
            public void lost(LeaseInfo lease, LossReason reason, Duration late) {
                reported.complete(reason);
            }
        })) {
            Lease lease = engine.acquire(both.request());
            both.fixture.expire(name);

            lease.close();

            assertThat(both.resultOf(reported)).isEqualTo(LossReason.NOT_HELD);
        }
    }

    @Test
    @DisplayName("blocks others for one more lease if a shutdown has ended it, and its work goes on")
    void staysTakenAfterAShutdown() throws Exception {
        Duration time = both.fixture.shortLease();
        both.resultOf(one.startCall(List.of(both.shortLease())).granted());
        long before = System.nanoTime();

        one.stop();

        both.resultOf(both.onAnotherThread(() -> two.acquire(both.request())));
        assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThan(time.dividedBy(2));
    }

    @Test
    @DisplayName("does not affect the next holder when it is closed")
    void harmsNobody() throws Exception {
        Lease stale = one.acquire(both.shortLease());
        both.fixture.expire(name);
        Lease fresh = two.acquire(both.request());
        both.eventually(() -> assertThat(stale.isHeld()).isFalse());

        assertThat(stale.release()).isEqualTo(ReleaseOutcome.ALREADY_LOST);

        assertThat(both.fixture.holderOf(name)).contains(fresh.holder());
        assertThat(fresh.isHeld()).isTrue();
        assertThat(fresh.fencingToken()).isGreaterThan(stale.fencingToken());
    }

    @Test
    @DisplayName("blocks others for the lock-delay, because its holder may not know yet")
    void keepsTheLockDelay() throws Exception {
        Duration time = both.fixture.shortLease();
        try (LockEngine delaying = both.withLockDelay(time)) {
            long before = System.nanoTime();
            Lease endless = delaying.acquire(both.shortLease().maxHoldTime(time));
            both.resultOf(endless.lost().toCompletableFuture());

            both.resultOf(both.onAnotherThread(() -> two.acquire(both.request())));

            assertThat(Duration.ofNanos(System.nanoTime() - before))
                    .isGreaterThanOrEqualTo(time.multipliedBy(2).minus(WALL_CLOCK_RESOLUTION));
        }
    }

    @Test
    @DisplayName("is acquired again by a call that was still waiting for another lock")
    void isAcquiredAgainByItsGroup() throws Exception {
        LockRequest first = LockRequest.of("first-" + name);
        Lease busy = two.acquire(both.request());
        CompletableFuture<LeaseGroup> granted =
                one.startCall(List.of(first, both.request())).granted();
        both.eventually(() -> assertThat(one.held()).hasSize(1));
        long revoked = one.forceRelease(first.name());

        busy.close();

        try (LeaseGroup group = both.resultOf(granted)) {
            assertThat(group.leases()).hasSize(2).allMatch(Lease::isHeld);
            assertThat(group.leases().getFirst().fencingToken()).isGreaterThan(revoked);
            assertThat(two.tryAcquire(first)).isEmpty();
        }
    }
}
