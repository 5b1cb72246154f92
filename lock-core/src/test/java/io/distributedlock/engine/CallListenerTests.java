package io.distributedlock.engine;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.HolderInfo;
import io.distributedlock.LeaseInfo;
import io.distributedlock.LockException;
import io.distributedlock.LockInfo;
import io.distributedlock.LockListener;
import io.distributedlock.LockRequest;
import io.distributedlock.LossReason;
import io.distributedlock.ReleaseOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a listener that returns a separate listener for each call. */
class CallListenerTests extends EngineFixture {

    private final List<String> events = new ArrayList<>();
    private final AtomicInteger calls = new AtomicInteger();
    private @Nullable LockInfo seen;

    private final LockEngine traced = LockEngine.builder(backend)
            .listener(new LockListener() {
                @Override
                public LockListener requested(LockRequest request) {
                    return new Call(calls.incrementAndGet());
                }
            })
            .build(time.threads(), time.clock());

    private final class Call implements LockListener {

        private final int number;

        Call(int number) {
            this.number = number;
        }

        @Override
        public String traceparent() {
            return "trace-of-call-" + number;
        }

        @Override
        public void waiting(LockRequest request, @Nullable LockInfo lock) {
            events.add(number + " waits");
            seen = lock;
        }

        @Override
        public void cancelled(LockRequest request) {
            events.add(number + " cancelled");
        }

        @Override
        public void acquired(LeaseInfo lease, Duration waited) {
            events.add(number + " acquired");
        }

        @Override
        public void notAcquired(LockRequest request, Duration waited, LockException cause) {
            events.add(number + " refused");
        }

        @Override
        public void renewed(LeaseInfo lease) {
            events.add(number + " renewed");
        }

        @Override
        public void lost(LeaseInfo lease, LossReason reason, Duration late) {
            events.add(number + " lost");
        }

        @Override
        public void released(LeaseInfo lease, Duration held, ReleaseOutcome outcome) {
            events.add(number + " released");
        }
    }

    @AfterEach
    void stop() {
        traced.close();
    }

    @Test
    void eachCallHasItsOwnEvents() {
        var first = traced.acquireAsync(order);
        var second = traced.acquireAsync(order.waitTime(ofSeconds(10)));
        time.pass(ofSeconds(6));
        first.join().close();
        second.join().close();

        assertThat(events)
                .containsExactlyInAnyOrder(
                        "1 acquired", "2 waits", "1 renewed", "1 released", "2 acquired", "2 released");
    }

    @Test
    void waitingCallLearnsTheTraceOfTheHolderInAnotherInstance() {
        var holder = traced.acquireAsync(order).join();
        AtomicInteger waits = new AtomicInteger();
        LockEngine another = LockEngine.builder(store.anotherClient())
                .listener(new LockListener() {
                    @Override
                    public LockListener requested(LockRequest request) {
                        return new Call(waits.incrementAndGet());
                    }
                })
                .build(time.threads(), time.clock());
        var waiting = another.acquireAsync(order);

        time.pass(ofMillis(100));

        assertThat(seen).isNotNull();
        assertThat(seen.holders())
                .singleElement()
                .extracting(LockInfo.Holder::info)
                .satisfies(info -> assertThat(info)
                        .isNotNull()
                        .extracting(HolderInfo::traceparent)
                        .isEqualTo("trace-of-call-1"));
        holder.close();
        waiting.join().close();
        another.close();
    }

    @Test
    void lostLeaseIsReportedToItsCall() {
        var lease = traced.acquireAsync(order.maxHoldTime(ofSeconds(1))).join();
        time.pass(ofSeconds(1));
        lease.close();
        assertThat(events).containsExactly("1 acquired", "1 lost", "1 released");
    }

    @Test
    void refusedAndCancelledCallsAreToldApart() {
        var holder = other.acquireAsync(order).join();
        var refused = traced.acquireAsync(order.waitTime(Duration.ZERO));
        CompletableFuture<?> cancelled = traced.acquireAsync(order);
        cancelled.cancel(true);
        holder.close();
        assertThat(refused).isCompletedExceptionally();
        assertThat(events).containsExactly("1 refused", "2 cancelled");
    }

    @Test
    void reentryIsNotASeparateCall() {
        try (var outer = traced.acquire(order);
                var inner = traced.acquire(order)) {
            assertThat(inner.fencingToken()).isEqualTo(outer.fencingToken());
        }
        assertThat(calls).hasValue(1);
    }

    @Test
    void listenerThatFailsAtTheStartOfACallAffectsNoLock() {
        LockEngine engine = LockEngine.builder(backend)
                .listener(new LockListener() {
                    @Override
                    public LockListener requested(LockRequest request) {
                        throw new IllegalStateException("no span");
                    }
                })
                .build(time.threads(), time.clock());
        engine.acquire(order).close();
        engine.close();
    }
}
