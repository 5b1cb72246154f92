package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockMode;
import io.distributedlock.LossReason;
import io.distributedlock.ReleaseOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LossWatchTests {

    /** A lease whose loss the test can trigger. */
    private static final class Losable implements Lease {

        final CompletableFuture<LossReason> lost = new CompletableFuture<>();
        private volatile boolean held = true;

        void lose() {
            held = false;
            lost.complete(LossReason.EXPIRED);
        }

        /** Simulates the state after a loss, before its callbacks have run. */
        void loseWithoutCallback() {
            held = false;
        }

        @Override
        public void ensureHeld() {
            if (!held) {
                throw new LockLostException(name(), "lost", fencingToken(), LossReason.EXPIRED);
            }
        }

        @Override
        public CompletionStage<LossReason> lost() {
            return lost;
        }

        @Override
        public boolean isHeld() {
            return held;
        }

        @Override
        public String name() {
            return "order:1";
        }

        @Override
        public String holder() {
            return "holder";
        }

        @Override
        public long fencingToken() {
            return 1;
        }

        @Override
        public LockMode mode() {
            return LockMode.EXCLUSIVE;
        }

        @Override
        public Duration remaining() {
            return Duration.ZERO;
        }

        @Override
        public void extend(Duration time) {}

        @Override
        public Optional<String> note() {
            return Optional.empty();
        }

        @Override
        public void leaveNote(String text) {}

        @Override
        public void waiveMinHoldTime() {}

        @Override
        public CompletionStage<ReleaseOutcome> releaseAsync() {
            return CompletableFuture.completedFuture(release());
        }

        @Override
        public ReleaseOutcome release() {
            return ReleaseOutcome.RELEASED;
        }

        @Override
        public void close() {}
    }

    private final Losable lease = new Losable();
    private final AtomicInteger reports = new AtomicInteger();

    @Test
    void watchReportsALoss() {
        Losable another = new Losable();
        try (LossWatch _ = LossWatch.of(List.of(another, lease), reports::incrementAndGet)) {
            assertThat(reports).hasValue(0);
            lease.lose();
            assertThat(reports).hasValue(1);
        }
    }

    @Test
    void watchReportsALossThatCameBeforeIt() {
        lease.loseWithoutCallback();
        try (LossWatch _ = LossWatch.of(List.of(lease), reports::incrementAndGet)) {
            assertThat(reports).hasValue(1);
        }
        try (LossWatch _ = LossWatch.of(List.of(lease), () -> {})) {
            lease.lose();
            try (LossWatch _ = LossWatch.of(List.of(lease), reports::incrementAndGet)) {
                assertThat(reports).hasValue(2);
            }
        }
    }

    @Test
    void closedWatchReportsNothing() {
        LossWatch.of(List.of(lease), reports::incrementAndGet).close();
        AtomicInteger otherReports = new AtomicInteger();
        try (LossWatch _ = LossWatch.of(List.of(lease), otherReports::incrementAndGet)) {
            lease.lose();
            assertThat(reports).hasValue(0);
            assertThat(otherReports).hasValue(1);
        }
    }

    @Test
    void leaseGetsOneCallbackForAllItsWatches() {
        try (LossWatch _ = LossWatch.of(List.of(lease), reports::incrementAndGet)) {
            for (int call = 0; call < 1_000; call++) {
                LossWatch.of(List.of(lease), reports::incrementAndGet).close();
            }
            assertThat(lease.lost.getNumberOfDependents()).isEqualTo(1);
            lease.lose();
            assertThat(reports).hasValue(1);
        }
    }
}
