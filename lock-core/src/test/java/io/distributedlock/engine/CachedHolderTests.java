package io.distributedlock.engine;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockNotAcquiredException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The engine looks up the holder of a lock in the store shortly before a wait for that lock times out. */
class CachedHolderTests extends EngineFixture {

    private final AtomicInteger inspections = new AtomicInteger();

    private void countInspections() {
        backend.inspecting = reply -> {
            inspections.incrementAndGet();
            return reply;
        };
    }

    @Test
    void callersOfOneLockShareAnInspectionWhileItIsUnderWay() {
        countInspections();
        Lease held = other.acquire(order);
        backend.delay(time, ofMillis(900));
        List<CompletableFuture<Lease>> callers = new ArrayList<>();
        for (int i = 0; i < 80; i++) {
            callers.add(engine.acquireAsync(order.waitTime(ofSeconds(2))));
            time.pass(ofMillis(10));
        }
        time.pass(ofSeconds(2));
        assertThat(callers)
                .allSatisfy(caller -> assertThatThrownBy(caller::join)
                        .hasCauseInstanceOf(LockNotAcquiredException.class)
                        .hasMessageContaining("fencing token " + held.fencingToken()));
        assertThat(inspections).hasValue(1);
        backend.delay(time, ZERO);
        held.close();
    }

    @Test
    void callersOfOneLockWhoseWaitsEndTogetherShareAFailedInspection() {
        countInspections();
        Lease held = other.acquire(order);
        List<CompletableFuture<Lease>> callers = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            callers.add(engine.acquireAsync(order.waitTime(ofSeconds(2))));
        }
        backend.line = SwitchableBackend.Line.DOWN;
        time.pass(ofSeconds(2));
        assertThat(callers).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(inspections).hasValue(1);
        backend.line = SwitchableBackend.Line.UP;
        held.close();
    }

    @Test
    void aCallerIsRefusedInTimeDuringTheLookupForALaterOne() {
        Lease held = other.acquire(order);
        backend.delay(time, ofMillis(20));
        CompletableFuture<Lease> first = engine.acquireAsync(order.waitTime(ofMillis(100))); // lookup at 50 ms
        time.pass(ofMillis(60));
        CompletableFuture<Lease> later = engine.acquireAsync(order.waitTime(ofMillis(60))); // lookup at 90 ms
        time.pass(ofMillis(40));
        assertThat(first).isCompletedExceptionally();
        time.pass(ofMillis(20));
        assertThat(later).isCompletedExceptionally();
        backend.delay(time, ZERO);
        held.close();
    }
}
