package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseOutcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

abstract class LeaseClauses extends ManagerClauses {

    LeaseClauses(Supplier<Instances> instances) {
        super(instances);
    }

    @Test
    @DisplayName("excludes the other instance until it is closed")
    void excludes() throws Exception {
        try (Lease lease = one.acquire(both.request())) {
            assertThat(lease.isHeld()).isTrue();
            assertThat(lease.name()).isEqualTo(name);
            assertThat(both.fixture.holderOf(name)).contains(lease.holder());
            assertThat(two.tryAcquire(both.atOnce())).isEmpty();
        }

        assertThat(two.tryAcquire(both.atOnce())).isPresent();
    }

    @Tag("timing")
    @Test
    @DisplayName("is renewed for as long as it is open")
    void isRenewed() {
        Duration leaseTime = both.fixture.shortLease().multipliedBy(2);
        Lease lease = one.acquire(both.request().leaseTime(leaseTime));
        long end = System.nanoTime() + leaseTime.multipliedBy(2).toNanos();

        await().atMost(leaseTime.multipliedBy(2).plus(both.fixture.timeout()))
                .pollInterval(leaseTime.dividedBy(8))
                .until(() -> {
                    boolean taken = two.tryAcquire(both.atOnce()).isPresent();
                    lease.ensureHeld();
                    assertThat(taken).as("taken by another instance").isFalse();
                    return System.nanoTime() - end > 0;
                });

        lease.ensureHeld();
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
    }

    @Test
    @DisplayName("keeps the lock for its minHoldTime, however early it is closed")
    void isKept() {
        Duration minHold = both.fixture.shortLease();
        long before = System.nanoTime();
        one.acquire(both.request().minHoldTime(minHold)).close();

        both.eventually(() -> assertThat(two.tryAcquire(both.atOnce())).isPresent());

        assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThanOrEqualTo(minHold);
    }

    @Test
    @DisplayName("does not keep the lock for its minHoldTime if the work has failed")
    void isNotKeptForFailedWork() {
        Lease lease = one.acquire(both.request().minHoldTime(Duration.ofMinutes(5)));
        lease.waiveMinHoldTime();
        lease.close();

        both.eventually(() -> assertThat(two.tryAcquire(both.atOnce())).isPresent());
    }

    @Test
    @DisplayName("on several locks is all or nothing")
    void ofSeveral() {
        List<LockRequest> requests = List.of(LockRequest.of(name + "-2"), LockRequest.of(name + "-1"));
        Lease other = two.acquire(LockRequest.of(name + "-2"));

        assertThatThrownBy(() -> one.acquireAll(requests.stream()
                        .map(request -> request.waitTime(Duration.ofSeconds(1)))
                        .toList()))
                .isInstanceOf(LockNotAcquiredException.class)
                .hasMessageContaining(name + "-2");
        two.acquire(LockRequest.of(name + "-1")).close();
        other.close();

        try (LeaseGroup group = one.acquireAll(requests)) {
            assertThat(group.leases()).extracting(Lease::name).containsExactly(name + "-1", name + "-2");
            assertThat(group.isHeld()).isTrue();
        }
        both.assertNothingIsLeft();
    }

    @Test
    @DisplayName("that was closed leaves nothing behind, however many names were used")
    void manyNames() throws Exception {
        int threads = 8;
        int names = both.fixture.manyNames() / threads;
        List<CompletableFuture<Boolean>> workers = IntStream.range(0, threads)
                .mapToObj(thread -> both.onAnotherThread(() -> {
                    for (int i = 0; i < names; i++) {
                        one.acquire(LockRequest.of(name + "-" + thread + "-" + i))
                                .close();
                    }
                    return true;
                }))
                .toList();
        for (CompletableFuture<Boolean> worker : workers) {
            assertThat(both.resultOf(worker)).isTrue();
        }

        assertThat(one.held()).isEmpty();
        both.assertNothingIsLeft();
    }

    @Test
    @DisplayName("that is open when its instance shuts down is released")
    void isReleasedAtShutdown() {
        Lease open = one.acquire(both.request());

        one.close();

        assertThat(open.isHeld()).isFalse();
        assertThat(two.tryAcquire(both.atOnce())).isPresent();
        assertThatThrownBy(() -> one.acquire(both.request())).isInstanceOf(RuntimeException.class);
    }

    @Test
    @DisplayName("does not count the delay of a reply as remaining time, after its grant or a renewal")
    void remainingExcludesASlowReply() throws Exception {
        assumeTrue(both.fixture.canDelayReplies(), "this fixture cannot delay replies");
        Duration leaseTime = both.fixture.baseTimeout();
        Duration delay = leaseTime.dividedBy(12);
        // The engine keeps a margin of at least a tenth of the lease. A proxy's timers are inexact.
        Duration usable = leaseTime.minus(leaseTime.dividedBy(10));
        Duration most = usable.minus(delay.multipliedBy(3).dividedBy(4));
        one.acquire(both.request(1)).close(); // connects without the delay
        both.fixture.delayReplies(delay);

        try (Lease lease = one.acquire(both.request().leaseTime(leaseTime))) {
            AtomicReference<Duration> previous = new AtomicReference<>(lease.remaining());
            assertThat(previous.get()).as("remaining after the grant").isLessThan(most);

            await().atMost(leaseTime.plus(both.fixture.timeout()))
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> {
                        Duration remaining = lease.remaining();
                        assertThat(remaining).as("remaining after a renewal").isLessThan(most);
                        boolean isRenewed = remaining.compareTo(previous.getAndSet(remaining)) > 0;
                        return isRenewed || !lease.isHeld(); // a stall may end the lease first
                    });
            both.fixture.delayReplies(Duration.ZERO);
        }
    }
}
