package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockCall;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseOutcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class CallClauses extends ManagerClauses {

    CallClauses(Supplier<Instances> instances) {
        super(instances);
    }

    @Test
    @DisplayName("holds its lock on every thread that runs its work, and on no other")
    void holdsItsLockWhereverItWorks() throws Exception {
        LockCall call = one.startCall(List.of(both.request()));
        Lease lease = both.resultOf(call.granted()).leases().getFirst();

        long reentered = both.resultOf(both.onAnotherThread(() -> {
            try (LockCall.Scope _ = call.enter();
                    Lease inner = one.acquire(both.atOnce())) {
                return inner.fencingToken();
            }
        }));
        boolean elsewhere = both.resultOf(
                both.onAnotherThread(() -> one.tryAcquire(both.atOnce()).isPresent()));

        assertThat(reentered).isEqualTo(lease.fencingToken());
        assertThat(elsewhere).isFalse();
        assertThat(both.resultOf(lease.releaseAsync().toCompletableFuture())).isEqualTo(ReleaseOutcome.RELEASED);
        both.assertNothingIsLeft();
    }

    @Test
    @DisplayName("runs the calls that are nested in it one after another")
    void nestedCallsTakeTurns() throws Exception {
        LockCall call = one.startCall(List.of(both.request()));
        try (LeaseGroup _ = both.resultOf(call.granted());
                LockCall.Scope _ = call.enter()) {
            CompletableFuture<LeaseGroup> first =
                    one.startCall(List.of(both.atOnce())).granted();
            CompletableFuture<LeaseGroup> second =
                    one.startCall(List.of(both.atOnce())).granted();
            try (LeaseGroup _ = both.resultOf(first)) {
                assertThat(second).isNotDone();
            }
            both.resultOf(second).close();
        }
        both.assertNothingIsLeft();
    }

    @Test
    @DisplayName("waits without blocking a thread, and gets a greater token")
    void waitsWithoutAThread() throws Exception {
        Lease before = two.acquire(both.request());
        CompletableFuture<LeaseGroup> waiting =
                one.startCall(List.of(both.request())).granted();
        both.awaitWaiter();
        assertThat(waiting).isNotDone();

        before.close();

        Lease lease = both.resultOf(waiting).leases().getFirst();
        assertThat(lease.fencingToken()).isGreaterThan(before.fencingToken());
        lease.close();
    }

    @Test
    @DisplayName("leaves nothing behind when it is cancelled before it has its locks")
    void isCancelled() {
        Lease lease = two.acquire(both.request());
        LockRequest free = LockRequest.of(" before " + name);
        CompletableFuture<LeaseGroup> waiting = one.startCall(
                        List.of(free, both.request().waitTime(Duration.ofDays(1))))
                .granted();
        both.awaitWaiter();

        assertThat(waiting.cancel(true)).isTrue();

        lease.close();
        both.assertNothingIsLeft();
    }

    @Test
    @DisplayName("releases the locks it holds when another of its locks is unavailable")
    void takesAllOrNone() throws Exception {
        Lease lease = two.acquire(both.request());
        LockRequest free = LockRequest.of(" before " + name);

        assertThatThrownBy(() -> one.startCall(List.of(free, both.atOnce()))
                        .granted()
                        .get(both.fixture.baseTimeout().multipliedBy(12).toNanos(), TimeUnit.NANOSECONDS))
                .hasCauseInstanceOf(LockNotAcquiredException.class);

        lease.close();
        both.assertNothingIsLeft();
    }

    @Test
    @DisplayName("has its own outcome among many concurrent calls for other locks")
    void succeedsOrFailsOnItsOwn() throws Exception {
        List<LockRequest> requests = IntStream.range(0, 12)
                .mapToObj(i -> LockRequest.of(i + " of " + name).waitTime(Duration.ZERO))
                .toList();
        try (LeaseGroup firstHalf = two.acquireAll(requests.subList(0, 6))) {
            List<CompletableFuture<Lease>> calls =
                    requests.stream().map(one::acquireAsync).toList();

            for (CompletableFuture<Lease> refused : calls.subList(0, 6)) {
                assertThatThrownBy(() -> refused.get(
                                both.fixture.baseTimeout().multipliedBy(12).toNanos(), TimeUnit.NANOSECONDS))
                        .hasCauseInstanceOf(LockNotAcquiredException.class);
            }
            for (CompletableFuture<Lease> granted : calls.subList(6, 12)) {
                assertThat(both.resultOf(both.resultOf(granted).releaseAsync().toCompletableFuture()))
                        .isEqualTo(ReleaseOutcome.RELEASED);
            }
            assertThat(firstHalf.leases()).allMatch(Lease::isHeld);
        }
        both.assertNothingIsLeft();
    }
}
