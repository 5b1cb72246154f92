package io.distributedlock.engine;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LockLostException;
import io.distributedlock.LockRequest;
import io.distributedlock.LossReason;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExtensionTests extends EngineFixture {

    private final LockRequest aMinute = order.maxHoldTime(ofMinutes(1));

    private void isLostIn(Lease lease, Duration left) {
        advance(left.minusMillis(1));
        assertThat(lease.isHeld()).isTrue();
        advance(ofMillis(1));
        assertThat(lease.lost()).isCompletedWithValue(LossReason.MAX_HOLD_TIME);
    }

    private void advance(Duration toPass) {
        time.pass(toPass);
    }

    @Test
    void extendedLeaseIsHeldForThatTimeFromNow() {
        try (Lease lease = engine.acquire(aMinute)) {
            advance(ofSeconds(50));
            lease.extend(ofMinutes(5));
            isLostIn(lease, ofMinutes(5));
        }
    }

    @Test
    void leaseCanBeExtendedAgain() {
        try (Lease lease = engine.acquire(aMinute)) {
            lease.extend(ofMinutes(2));
            advance(ofMinutes(1));
            lease.extend(ofMinutes(2));
            isLostIn(lease, ofMinutes(2));
        }
    }

    @Test
    void extensionNeverShortensALease() {
        try (Lease lease = engine.acquire(aMinute)) {
            lease.extend(ofSeconds(1));
            lease.extend(ofMinutes(3));
            lease.extend(ofSeconds(1));
            isLostIn(lease, ofMinutes(3));
        }
    }

    @Test
    void extensionSetsNoMaximumWhereThereWasNone() {
        try (Lease lease = engine.acquire(order)) {
            lease.extend(ofSeconds(1));
            advance(ofMinutes(30));
            assertThat(lease.isHeld()).isTrue();
        }
    }

    @Test
    void extensionCountsForAllHandles() {
        try (Lease outer = engine.acquire(aMinute)) {
            try (Lease inner = engine.acquire(order)) {
                inner.extend(ofMinutes(3));
            }
            isLostIn(outer, ofMinutes(3));
        }
    }

    @Test
    void furtherHandleDoesNotShortenAnExtension() {
        try (Lease outer = engine.acquire(aMinute)) {
            outer.extend(ofMinutes(10));
            advance(ofMinutes(5));
            engine.acquire(aMinute).close();
            isLostIn(outer, ofMinutes(5));
        }
    }

    @Test
    void lostLeaseCannotBeExtended() {
        try (Lease lease = engine.acquire(aMinute)) {
            time.pause(ofMinutes(1));
            assertThatThrownBy(() -> lease.extend(ofMinutes(1)))
                    .isInstanceOf(LockLostException.class)
                    .hasMessageContaining("order:42");
            other.acquire(order).close();
        }
    }

    @Test
    void closedLeaseCannotBeExtended() {
        Lease outer = engine.acquire(aMinute);
        Lease inner = engine.acquire(order);
        inner.close();
        assertThatThrownBy(() -> inner.extend(ofMinutes(5)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("acquire the lock again");
        isLostIn(outer, ofMinutes(1));
        outer.close();
    }

    @Test
    void extensionOutOfLimitsIsRefused() {
        try (Lease lease = engine.acquire(order)) {
            for (Duration none : List.of(ZERO, ofSeconds(-1))) {
                assertThatThrownBy(() -> lease.extend(none))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessage(
                                "Cannot extend lock 'order:42': the time must be positive and at most 365d, but was "
                                        + none.toSeconds() + "s; to release the lock, close the lease");
            }
            assertThatThrownBy(() -> lease.extend(ofDays(366)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageEndingWith("at most 365d, but was 366d; extend it again before that time expires");
            lease.extend(ofDays(365));
        }
    }

    @Test
    void groupExtendsAllItsLeases() {
        LockRequest another = LockRequest.of("another").maxHoldTime(ofMinutes(2));
        try (LeaseGroup group = engine.acquireAll(List.of(aMinute, another))) {
            group.extend(ofMinutes(3));
            isLostIn(group.leases().get(0), ofMinutes(3));
            assertThat(group.leases()).noneMatch(Lease::isHeld);
        }
    }

    @Test
    void groupWithALostLeaseExtendsNone() {
        LockRequest another = LockRequest.of("zebra").maxHoldTime(ofSeconds(30));
        try (LeaseGroup group = engine.acquireAll(List.of(aMinute, another))) {
            advance(ofSeconds(30));
            assertThatThrownBy(() -> group.extend(ofMinutes(3))).isInstanceOf(LockLostException.class);
            isLostIn(group.leases().get(0), ofSeconds(30));
        }
    }
}
