package io.distributedlock.engine;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockRequest;
import io.distributedlock.LossReason;
import io.distributedlock.ReleaseOutcome;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReEntryTests extends EngineFixture {

    @Test
    void reentryGivesAFurtherHandleOnTheSameLease() {
        try (Lease outer = engine.acquire(order);
                Lease inner = engine.acquire(order)) {
            assertThat(inner).isNotSameAs(outer);
            assertThat(inner.fencingToken()).isEqualTo(outer.fencingToken());
            assertThat(inner.holder()).isEqualTo(outer.holder());
            assertThat(backend.acquires).hasSize(1);
        }
    }

    @Test
    void lockIsReleasedWithItsLastHandle() {
        Lease outer = engine.acquire(order);
        Lease inner = engine.acquire(order);
        assertThat(inner.release()).isEqualTo(ReleaseOutcome.DEFERRED);
        assertThat(inner.release()).isEqualTo(ReleaseOutcome.DEFERRED);
        assertThat(outer.isHeld()).isTrue();
        assertThat(inner.isHeld()).isFalse();
        assertThat(outer.release()).isEqualTo(ReleaseOutcome.RELEASED);
    }

    @Test
    void lostLeaseCannotBeReentered() {
        Lease lease = engine.acquire(order);
        time.pause(ofSeconds(20));
        assertThatThrownBy(() -> engine.acquire(order)).isInstanceOf(LockLostException.class);
        lease.close();
    }

    @Test
    void leaseClosedByAnotherThreadIsNotReentered() throws InterruptedException {
        Lease lease = engine.acquire(order);
        Thread closer = new Thread(lease::close);
        closer.start();
        closer.join();
        assertThat(engine.current("order:42")).isEmpty();
        try (Lease next = engine.acquire(order)) {
            assertThat(next.fencingToken()).isGreaterThan(lease.fencingToken());
        }
    }

    @Test
    void asynchronousLeaseIsNotReentered() {
        Lease lease = engine.acquireAsync(order).join();
        assertThat(engine.current("order:42")).isEmpty();
        assertThat(engine.current()).isEmpty();
        assertThat(engine.tryAcquire(order)).isEmpty();
        lease.close();
    }

    @Test
    void reentryWithAnElapsedMaxHoldTimeThrows() {
        Lease outer = engine.acquire(order);
        time.pass(ofSeconds(3));
        LockRequest shorter = order.maxHoldTime(ofSeconds(2));
        assertThatThrownBy(() -> engine.acquire(shorter)).isInstanceOf(LockLostException.class);
        assertThat(outer.lost()).isCompletedWithValue(LossReason.MAX_HOLD_TIME);
        outer.close();
    }

    @Test
    void defaultMaxHoldTimeOfAnInnerHandleDoesNotCount() {
        LockEngine bounded =
                LockEngine.builder(backend).maxHoldTime(ofSeconds(10)).build(time.threads(), time.clock());
        Lease outer = bounded.acquire(order.maxHoldTime(ofMinutes(10)));
        Lease inner = bounded.acquire(order);
        time.pass(ofMinutes(1));
        assertThat(outer.isHeld()).isTrue();
        inner.close();
        outer.close();
    }

    @Test
    void leaseWithoutOpenHandlesIsNotReentered() {
        LeaseHandle handle = (LeaseHandle) engine.acquire(order);
        handle.release();
        assertThat(handle.lease().openHandle(handle.lease().request())).isFalse();
    }

    @Test
    void smallestMaxHoldTimeOfAllHandlesCounts() {
        Lease outer = engine.acquire(order);
        Lease inner = engine.acquire(order.maxHoldTime(ofSeconds(5)));
        time.pass(ofSeconds(5));
        assertThat(outer.lost()).isCompletedWithValue(LossReason.MAX_HOLD_TIME);
        inner.close();
        outer.close();
    }

    @Test
    void reentryAllocatesNoMoreIfManyHandlesAreOpen() {
        Deque<Lease> open = new ArrayDeque<>(List.of(engine.acquire(order)));
        long first = bytesAllocatedByReentries(500, open);
        bytesAllocatedByReentries(5_000, open);
        long last = bytesAllocatedByReentries(500, open);
        open.forEach(Lease::close);

        assertThat(last).isLessThan(2 * first);
    }

    private long bytesAllocatedByReentries(int count, Deque<Lease> open) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < count; i++) {
            open.push(engine.acquire(order));
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
