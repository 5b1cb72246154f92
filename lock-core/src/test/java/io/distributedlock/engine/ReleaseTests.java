package io.distributedlock.engine;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distributedlock.Lease;
import io.distributedlock.LeaseInfo;
import io.distributedlock.LockListener;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseMode;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.engine.SwitchableBackend.Line;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReleaseTests extends EngineFixture {

    @Test
    void releaseIsRetriedUntilTheStoreReplies() {
        CompletableFuture<Lease> taken = engine.acquireAsync(order);
        backend.line = Line.DOWN;
        taken.join().close();
        time.pass(ofMillis(500));
        assertThat(other.tryAcquire(order)).isEmpty();
        backend.line = Line.UP;
        time.pass(ofSeconds(2));
        other.acquire(order).close();
    }

    @Test
    void releasedLockStaysTakenForItsMinHoldTime() {
        Lease lease = engine.acquire(order.minHoldTime(ofSeconds(30)));
        time.pass(ofSeconds(1));
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.DEFERRED);
        assertThat(lease.isHeld()).isFalse();
        time.pass(ofMillis(28_999));
        assertThat(other.tryAcquire(order)).isEmpty();
        time.pass(ofMillis(1));
        other.acquire(order).close();
    }

    @Test
    void lockOfFailedWorkIsFreeAtOnce() {
        LockRequest job = order.minHoldTime(ofSeconds(30));
        assertThatIllegalStateException()
                .isThrownBy(() -> engine.withLock(job, () -> {
                    throw new IllegalStateException("business");
                }));
        engine.withLock(job, () -> assertThat(other.tryAcquire(job)).isEmpty());
        assertThat(other.tryAcquire(job)).as("after work that succeeded").isEmpty();
        time.pass(ofSeconds(30));

        try (Lease outer = engine.acquire(job)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> engine.withLock(job, () -> {
                        throw new IllegalStateException("caught by the outer work");
                    }));
            assertThat(outer.isHeld()).isTrue();
        }
        assertThat(other.tryAcquire(job)).as("the outer work succeeded").isEmpty();
    }

    @Test
    void lockOfWorkThatNeverBeganIsFreeAtOnce() {
        LockRequest job = order.minHoldTime(ofSeconds(30));
        try (Lease taken = other.acquire(LockRequest.of("order:43"))) {
            assertThatExceptionOfType(LockNotAcquiredException.class)
                    .isThrownBy(() -> engine.acquireAll(
                            List.of(job, LockRequest.of("order:43").waitTime(Duration.ZERO))));
            assertThat(taken.isHeld()).isTrue();
        }
        other.acquire(order).close();
    }

    @Test
    void releasedLockGoesToTheNextCallerOfThisInstance() {
        Lease first = engine.acquire(order);
        CompletableFuture<Lease> second = engine.acquireAsync(order);
        CompletableFuture<Lease> third = engine.acquireAsync(order);
        first.close();
        assertThat(second).isCompleted();
        assertThat(third).isNotCompleted();
        assertThat(second.join().fencingToken()).isGreaterThan(first.fencingToken());
        second.join().close();
        assertThat(third).isCompleted();
        third.join().close();
    }

    @Test
    void pipelinedReleaseDoesNotWaitForAReply() {
        List<ReleaseOutcome> events = new ArrayList<>();
        try (LockEngine pipelining = pipelining(events)) {
            Lease lease = pipelining.acquire(order);
            backend.line = Line.UNRESPONSIVE;
            assertThat(lease.release()).isEqualTo(ReleaseOutcome.DEFERRED);
            assertThat(lease.isHeld()).isFalse();
            assertThat(backend.releases).hasSize(1);
            time.pass(ofMillis(14_999));
            assertThat(events).isEmpty();
            time.pass(ofMillis(1));
            assertThat(events).containsExactly(ReleaseOutcome.UNKNOWN);
            backend.line = Line.UP;
        }
    }

    @Test
    void listenerGetsTheOutcomeOfAPipelinedRelease() {
        List<ReleaseOutcome> events = new ArrayList<>();
        try (LockEngine pipelining = pipelining(events)) {
            Lease lease = pipelining.acquire(order);
            backend.line = Line.DOWN;
            assertThat(lease.release()).isEqualTo(ReleaseOutcome.DEFERRED);
            backend.line = Line.UP;
            time.pass(ofSeconds(1));
            assertThat(events).containsExactly(ReleaseOutcome.RELEASED);
            other.acquire(order).close();
        }
    }

    @Test
    void outcomeIsUnknownWhenOnlyTheRetriedReleaseGetsAReply() {
        List<ReleaseOutcome> events = new ArrayList<>();
        try (LockEngine pipelining = pipelining(events)) {
            Lease lease = pipelining.acquire(order);
            backend.line = Line.REPLIES_LOST;
            lease.release();
            backend.line = Line.UP;
            time.pass(ofSeconds(1));
            assertThat(backend.releases).hasSize(2);
            assertThat(events).containsExactly(ReleaseOutcome.UNKNOWN);
        }
    }

    private LockEngine pipelining(List<ReleaseOutcome> events) {
        return LockEngine.builder(backend)
                .release(ReleaseMode.PIPELINED)
                .listener(new LockListener() {
                    @Override
                    public void released(LeaseInfo lease, Duration held, ReleaseOutcome outcome) {
                        events.add(outcome);
                    }
                })
                .build(time.threads(), time.clock());
    }
}
