package io.distributedlock.engine;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LeaseInfo;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockException;
import io.distributedlock.LockListener;
import io.distributedlock.LockLostException;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No caller gets a lease that was lost between its grant and the end of the acquisition. */
class LossBeforeStartTests extends EngineFixture {

    private final LockRequest a = LockRequest.of("a").leaseTime(ofSeconds(15)).waitTime(ofMinutes(1));
    private final LockRequest b = LockRequest.of("b").leaseTime(ofSeconds(15)).waitTime(ofMinutes(1));
    private final List<String> events = new ArrayList<>();
    private final LockEngine listened = LockEngine.builder(backend)
            .lockDelay(ofSeconds(30))
            .listener(new Recorder())
            .build(time.threads(), time.clock());

    private Runnable afterNextGrant = () -> {};

    @AfterEach
    void nothingIsLeftInTheListenedEngine() {
        assertThat(listened.queueCount()).isZero();
        assertThat(listened.watchedCount()).isZero();
    }

    @Test
    void maxHoldTimeCountsFromTheGrantOfTheWholeGroup() {
        Lease busy = other.acquireAsync(b).join();
        CompletableFuture<LeaseGroup> granted = start(a.maxHoldTime(ofSeconds(2)), b.maxHoldTime(ofSeconds(2)));
        time.pass(ofSeconds(20));
        assertThat(other.tryAcquire(a.waitTime(ZERO))).isEmpty();

        busy.close();

        try (LeaseGroup group = granted.join()) {
            assertThat(group.leases()).extracting(Lease::remaining).containsOnly(ofSeconds(2));
            time.pass(ofSeconds(2));
            assertThat(listened.held()).isEmpty();
        }
    }

    @Test
    void groupStartsAgainWithoutHoldingALaterLock() {
        Lease busy = other.acquireAsync(b).join();
        CompletableFuture<LeaseGroup> granted = start(a, b);
        listened.forceRelease("a");
        Lease rival = other.acquireAsync(a).join();

        busy.close();

        assertThat(granted).isNotDone();
        assertThat(store.inspect("b").join().holders()).isEmpty();
        rival.close();
        try (LeaseGroup group = granted.join()) {
            assertThat(group.leases()).hasSize(2).allMatch(Lease::isHeld);
        }
    }

    @Test
    void groupThatStartsAgainKeepsItsDeadline() {
        Lease busy = other.acquireAsync(b).join();
        CompletableFuture<LeaseGroup> granted = start(a, b);
        time.pass(ofSeconds(40));
        listened.forceRelease("a");
        Lease rival = other.acquireAsync(a).join();
        busy.close();

        time.pass(ofSeconds(20));

        assertThat(granted).isCompletedExceptionally();
        assertThatThrownBy(granted::join)
                .hasCauseInstanceOf(LockNotAcquiredException.class)
                .hasMessageContainingAll("'a'", "waitTime=1m");
        rival.close();
    }

    @Test
    void groupWithoutTimeLeftFails() {
        afterNextGrant = () -> listened.forceRelease("a");

        assertThatThrownBy(() -> listened.acquireAll(List.of(a.waitTime(ZERO), b)))
                .isInstanceOf(LockBackendException.class)
                .hasMessageContainingAll("'a'", "NOT_HELD", "waitTime");

        assertThat(listened.currentAll()).isEmpty();
        assertThat(events).endsWith("requested a", "notAcquired a");
    }

    @Test
    void groupFailsIfItHasLostALockThatItReentered() {
        Lease busy = other.acquireAsync(b).join();
        try (Lease _ = listened.acquire(a)) {
            CompletableFuture<LeaseGroup> granted = start(a, b);
            listened.forceRelease("a");

            busy.close();

            assertThatThrownBy(granted::join).hasCauseInstanceOf(LockLostException.class);
            assertThat(store.inspect("b").join().holders()).isEmpty();
        }
    }

    @Test
    void groupThatStartsAgainReentersItsLocksAgain() {
        try (Lease outer = listened.acquire(a)) {
            afterNextGrant = () -> listened.forceRelease("b");

            try (LeaseGroup group = listened.acquireAll(List.of(a, b))) {
                assertThat(group.leases()).allMatch(Lease::isHeld);
                assertThat(group.leases().get(0).fencingToken()).isEqualTo(outer.fencingToken());
            }
        }
    }

    @Test
    void blockingCallRequestsAnExpiredGrantAgain() {
        pauseAfterNextGrant();

        assertThat(listened.withLock(a, () -> listened.current().orElseThrow().isHeld()))
                .isTrue();

        assertThat(events)
                .containsExactly("requested a", "acquired a", "released a", "requested a", "acquired a", "released a");
    }

    @Test
    void asynchronousCallRequestsAnExpiredGrantAgain() {
        pauseAfterNextGrant();

        try (Lease lease = listened.acquireAsync(a).join()) {
            assertThat(lease.isHeld()).isTrue();
        }
    }

    @Test
    void asynchronousCallThatStartedAgainCanBeCancelled() {
        List<Lease> rival = new ArrayList<>();
        afterNextGrant = () -> {
            listened.forceRelease("a");
            rival.add(other.acquireAsync(a).join());
        };
        CompletableFuture<Lease> waiting = listened.acquireAsync(a);

        assertThat(waiting.cancel(false)).isTrue();

        assertThat(store.inspect("a").join().waiters()).isEmpty();
        rival.get(0).close();
    }

    @Test
    void callWithoutTimeLeftFails() {
        pauseAfterNextGrant();
        assertThatThrownBy(() -> listened.tryAcquire(a.waitTime(ZERO))).isInstanceOf(LockBackendException.class);
        assertThat(events).endsWith("requested a", "notAcquired a");

        pauseAfterNextGrant();
        assertThatThrownBy(listened.acquireAsync(a.waitTime(ofSeconds(5)))::join)
                .hasCauseInstanceOf(LockBackendException.class);
    }

    @Test
    void jdkLockRequestsAnExpiredGrantAgain() {
        Lock lock = listened.asLock("a");
        pauseAfterNextGrant();

        lock.lock();
        try {
            assertThat(listened.current("a").orElseThrow().isHeld()).isTrue();
        } finally {
            lock.unlock();
        }
    }

    @Test
    void expiredHandOffIsRequestedAgain() {
        Lease first = listened.acquireAsync(a).join();
        CompletableFuture<Lease> next = listened.acquireAsync(a);
        pauseAfterNextGrant();

        first.close();

        try (Lease lease = next.join()) {
            assertThat(lease.isHeld()).isTrue();
        }
    }

    @Test
    void unusedGrantKeepsNeitherItsMinHoldTimeNorTheLockDelay() {
        pauseAfterNextGrant();

        assertThat(listened.acquireAsync(a.waitTime(ZERO).minHoldTime(ofMinutes(1))))
                .isCompletedExceptionally();

        other.acquire(a.waitTime(ZERO)).close();
    }

    private CompletableFuture<LeaseGroup> start(LockRequest... requests) {
        return listened.startCall(List.of(requests)).granted();
    }

    /** The lease expires in this instance, but not yet in the store. */
    private void pauseAfterNextGrant() {
        afterNextGrant = () -> time.pause(ofSeconds(14));
    }

    private final class Recorder implements LockListener {

        @Override
        public LockListener requested(LockRequest request) {
            events.add("requested " + request.name());
            return this;
        }

        @Override
        public void acquired(LeaseInfo lease, Duration waited) {
            events.add("acquired " + lease.name());
            Runnable once = afterNextGrant;
            afterNextGrant = () -> {};
            once.run();
        }

        @Override
        public void notAcquired(LockRequest request, Duration waited, LockException cause) {
            events.add("notAcquired " + request.name());
        }

        @Override
        public void released(LeaseInfo lease, Duration held, ReleaseOutcome outcome) {
            events.add("released " + lease.name());
        }
    }
}
