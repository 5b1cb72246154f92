package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.engine.LockEngine;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

abstract class HandOffClauses extends ManagerClauses {

    HandOffClauses(Supplier<Instances> instances) {
        super(instances);
    }

    @Test
    @DisplayName("is a new grant with a greater token, and ends the previous lease")
    void isANewGrant() throws Exception {
        Lease before = one.acquireAsync(both.request()).join();
        List<CompletableFuture<Lease>> waiting = IntStream.range(0, 3)
                .mapToObj(_ -> one.acquireAsync(both.request()))
                .toList();
        for (CompletableFuture<Lease> next : waiting) {
            assertThat(next).isNotDone();
            before.release();
            Lease after = both.resultOf(next);

            assertThat(after.fencingToken()).isGreaterThan(before.fencingToken());
            assertThat(before.isHeld()).isFalse();
            assertThat(after.isHeld()).isTrue();
            assertThat(both.fixture.holderOf(name)).contains(after.holder());
            assertThat(two.tryAcquire(both.atOnce())).isEmpty();
            before = after;
        }
        before.release();
        both.assertNothingIsLeft();
    }

    @Test
    @DisplayName("to another instance gives as long a lease as a free lock has")
    void givesAFullLease() throws Exception {
        LockRequest request = both.request().leaseTime(Duration.ofSeconds(60));
        Lease before = one.acquireAsync(request).join();
        Duration whenFree = before.remaining();
        CompletableFuture<Duration> atStart = two.acquireAsync(request).thenApply(lease -> {
            Duration remaining = lease.remaining();
            lease.releaseAsync();
            return remaining;
        });
        both.awaitWaiter();
        before.release();

        assertThat(both.resultOf(atStart)).isGreaterThan(whenFree.dividedBy(3));
        both.assertNothingIsLeft();
    }

    @Test
    @DisplayName("does not starve another instance, however many local callers are waiting")
    void letsOthersHaveTheirTurn() throws Exception {
        AtomicBoolean enough = new AtomicBoolean();
        Turns turns = new Turns(both);
        List<CompletableFuture<Boolean>> localCallers = IntStream.range(0, 8)
                .mapToObj(_ -> both.onAnotherThread(() -> {
                    while (!enough.get()) {
                        turns.take(one);
                    }
                    return true;
                }))
                .toList();
        CompletableFuture<Boolean> other = both.onAnotherThread(() -> {
            try {
                for (int turn = 0; turn < 20; turn++) {
                    turns.take(two);
                }
                return true;
            } finally {
                enough.set(true);
            }
        });

        turns.verifyAfter(Stream.concat(Stream.of(other), localCallers.stream()).toList());
        assertThat(turns.count()).isGreaterThan(20);
    }

    @Tag("timing")
    @Test
    @DisplayName("never passes on a lost grant: the waiter gets a new one when the lock is free again")
    void isNotOfALostGrant() throws Exception {
        Duration longWait = both.fixture.baseTimeout().multipliedBy(4);
        // The lease must outlast a stall of the store.
        Duration leaseTime = Collections.max(List.of(
                both.fixture.baseTimeout().multipliedBy(3),
                both.fixture.shortLease().multipliedBy(4)));
        try (LockEngine engine = both.withLongHandOffs()) {
            // Only callers with equal lease times hand off to each other.
            LockRequest request = both.request().leaseTime(leaseTime);
            Lease first = engine.acquireAsync(request).join();
            CompletableFuture<Lease> remote = two.acquireAsync(both.request().waitTime(longWait));
            both.awaitWaiter();
            if (!both.fixture.hasFairQueue()) {
                // Without a queue, the local caller could overtake the remote one.
                both.fixture.expire(name);
                both.resultOf(remote);
            }
            CompletableFuture<Lease> local = engine.acquireAsync(request.waitTime(longWait));

            if (both.fixture.hasFairQueue()) {
                both.fixture.expire(name);
            }
            Lease between = both.resultOf(remote);
            // The next renewal detects the loss, which may take longer than the fixture's timeout.
            both.eventually(longWait, () -> assertThat(first.isHeld()).isFalse());
            assertThat(first.release()).isEqualTo(ReleaseOutcome.ALREADY_LOST);

            assertThat(local).isNotDone();
            assertThat(both.fixture.holderOf(name)).contains(between.holder());
            assertThat(between.fencingToken()).isGreaterThanOrEqualTo(both.firstTokenAfter(first));
            between.release();
            Lease after = both.resultOf(local);
            assertThat(after.fencingToken()).isGreaterThanOrEqualTo(both.firstTokenAfter(between));
            assertThat(both.fixture.holderOf(name)).contains(after.holder());
            after.release();
        }
        both.assertNothingIsLeft();
    }
}
