package io.distributedlock.engine;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LossReason;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaseStateTests {

    private static final long ROUND_TRIP = ofMillis(2).toNanos();
    private static final long ROUNDING_MILLIS = 2;

    /** Close to the overflow: nanoTime readings may have any value. */
    private final ClockReading start = new ClockReading(Long.MAX_VALUE - 1_000_000_000L, 1_800_000_000_000L);

    private final LeaseState lease = new LeaseState(start, ofSeconds(30), start);

    @Test
    void leaseIsHeldUntilATenthBeforeItsEnd() {
        assertThat(lease.isHeld(at(ofMillis(26_999)))).isTrue();
        assertThat(lease.isHeld(at(ofSeconds(27)))).isFalse();
    }

    @Test
    void minHoldTimeAndMaxHoldTimeCountFromTheGrant() {
        LeaseState proven = new LeaseState(start, ofSeconds(30), at(ofSeconds(10)));
        proven.bound(ofSeconds(2), ofSeconds(5));

        assertThat(proven.minHoldLeft(at(ofSeconds(10)))).isEqualTo(ofSeconds(2).toNanos());
        assertThat(proven.isHeld(at(ofMillis(14_999)))).isTrue();
        assertThat(proven.isHeld(at(ofSeconds(15)))).isFalse();
    }

    @Test
    void marginIsTwoRoundTripsWhenTheStoreIsSlow() {
        lease.renewed(at(ofSeconds(10)), ofSeconds(30), ofSeconds(4).toNanos(), at(ofSeconds(14)));
        assertThat(lease.isHeld(at(ofMillis(31_999)))).isTrue();
        assertThat(lease.isHeld(at(ofSeconds(32)))).isFalse();
    }

    @Test
    void firstRenewalIsEarlierIfTheHostWasSuspendedBeforeTheGrant() {
        ClockReading granted = new ClockReading(start.nanos(), start.wallMillis() + 3_000 + ROUNDING_MILLIS);

        assertThat(new LeaseState(start, ofSeconds(30), granted).nanosUntilRenewal(granted))
                .isEqualTo(ofSeconds(2).toNanos());
    }

    @Test
    void marginIsAtMostHalfOfTheLease() {
        lease.renewed(at(ofSeconds(15)), ofSeconds(30), ofSeconds(10).toNanos(), at(ofSeconds(25)));
        assertThat(lease.isHeld(at(ofMillis(29_999)))).isTrue();
        assertThat(lease.isHeld(at(ofSeconds(30)))).isFalse();
    }

    @Test
    void slowRenewalKeepsTheDeadline() {
        lease.renewed(at(ofSeconds(10)), ofSeconds(30), ofSeconds(8).toNanos(), at(ofSeconds(18)));

        assertThat(lease.nanosLeft(at(ofSeconds(18)))).isEqualTo(ofSeconds(9).toNanos());
    }

    @Test
    void outdatedSlowReplyKeepsTheDeadline() {
        lease.renewed(at(ofSeconds(20)), ofSeconds(30), ROUND_TRIP, at(ofSeconds(20)));
        lease.renewed(at(ofSeconds(10)), ofSeconds(30), ofSeconds(11).toNanos(), at(ofSeconds(21)));

        assertThat(lease.nanosLeft(at(ofSeconds(21)))).isEqualTo(ofSeconds(26).toNanos());
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "15, 5", "30, 5", "45, 5", "90, 10"})
    void leaseIsRenewedAfterAThirdOrFiveSecondsOrANinth(int leaseSeconds, int intervalSeconds) {
        assertThat(new LeaseState(start, ofSeconds(leaseSeconds), start).nanosUntilRenewal(start))
                .isEqualTo(ofSeconds(intervalSeconds).toNanos());
    }

    @Test
    void renewalIntervalFollowsTheLastGrant() {
        lease.renewed(at(ofSeconds(10)), ofSeconds(180), ROUND_TRIP, at(ofSeconds(11)));
        assertThat(lease.nanosUntilRenewal(at(ofSeconds(11))))
                .isEqualTo(ofSeconds(19).toNanos());
    }

    @Test
    void leaseIsRenewedAgainSoonAfterAStallOfTheStore() {
        lease.renewed(at(ofSeconds(8)), ofSeconds(30), ofSeconds(4).toNanos(), at(ofSeconds(12)));
        assertThat(lease.nanosUntilRenewal(at(ofSeconds(12))))
                .isEqualTo(ofMillis(1_500).toNanos());
    }

    @Test
    void renewedLeaseCountsFromWhenTheRequestWasSent() {
        lease.renewed(at(ofSeconds(10)), ofSeconds(30), ROUND_TRIP, at(ofSeconds(20)));
        assertThat(lease.isHeld(at(ofMillis(36_999)))).isTrue();
        assertThat(lease.isHeld(at(ofSeconds(37)))).isFalse();
    }

    @Test
    void renewalNeverShortensALease() {
        lease.renewed(start, ofSeconds(1), ROUND_TRIP, at(ofSeconds(2)));
        assertThat(lease.isHeld(at(ofSeconds(26)))).isTrue();
    }

    @Test
    void lateRenewalDoesNotReviveALease() {
        assertThat(lease.renewed(at(ofSeconds(26)), ofSeconds(30), ROUND_TRIP, at(ofSeconds(27))))
                .isFalse();
        assertThat(lease.isHeld(at(ofSeconds(27)))).isFalse();
    }

    @Test
    void leaseIsHeldAfterAFailedRenewalUntilItsEnd() {
        lease.renewalFailed(at(ofSeconds(10)), 0.5);
        assertThat(lease.phase()).isEqualTo(LeaseState.Phase.SUSPECT);
        assertThat(lease.isHeld(at(ofSeconds(26)))).isTrue();
        assertThat(lease.isHeld(at(ofSeconds(27)))).isFalse();
    }

    @Test
    void failedRenewalIsRetriedSoon() {
        lease.renewalFailed(at(ofSeconds(10)), 0.5);
        assertThat(lease.nanosUntilRenewal(at(ofSeconds(10))))
                .isEqualTo(ofSeconds(1).toNanos());
    }

    @Test
    void renewalWithoutReplyIsRetriedAfterAnotherInterval() {
        lease.renewalSent(at(ofSeconds(10)));
        assertThat(lease.nanosUntilRenewal(at(ofSeconds(10))))
                .isEqualTo(ofSeconds(5).toNanos());
    }

    @Test
    void renewalThatCountsFromLongAgoIsNotRepeatedAtOnce() {
        lease.renewed(start, ofSeconds(30), ROUND_TRIP, at(ofSeconds(20)));
        assertThat(lease.nanosUntilRenewal(at(ofSeconds(20)))).isPositive();
    }

    @Test
    void leaseEndsWhileTheHostIsSuspended() {
        ClockReading resumed =
                new ClockReading(at(ofSeconds(1)).nanos(), at(ofSeconds(27)).wallMillis() + ROUNDING_MILLIS);
        assertThat(lease.isHeld(resumed)).isFalse();
    }

    @Test
    void roundingOfTheWallClockDoesNotEndALeaseEarly() {
        // The request was sent just before a tick of the wall clock, and the store started the lease 0.999 ms later.
        ClockReading validFrom = start.at(start.nanos() + 999_000);
        LeaseState proven = new LeaseState(validFrom, ofSeconds(30), validFrom);
        long deadline = validFrom.nanos() + proven.nanosLeft(validFrom);

        ClockReading early =
                new ClockReading(deadline - 1_990_000, at(ofSeconds(27)).wallMillis());

        assertThat(proven.nanosLeft(early)).isEqualTo(1_990_000);
    }

    @Test
    void remainingTimeDoesNotRiseAfterASmallStepOfTheWallClock() {
        long before = lease.nanosLeft(start);
        for (long nanos = 0; nanos < 3_000_000; nanos += 100_000) {
            long wallMillis =
                    start.wallMillis() + Duration.ofNanos(nanos + 2_500_000).toMillis();
            long left = lease.nanosLeft(new ClockReading(start.nanos() + nanos, wallMillis));
            assertThat(left).isLessThanOrEqualTo(before);
            before = left;
        }
    }

    @Test
    void wallClockSetBackDoesNotProlongALease() {
        ClockReading setBack = new ClockReading(at(ofSeconds(27)).nanos(), start.wallMillis() - 3_600_000);
        assertThat(lease.isHeld(setBack)).isFalse();
    }

    @Test
    void leaseEndsAtItsMaxHoldTimeDespiteRenewals() {
        lease.bound(Duration.ZERO, ofSeconds(20));
        lease.renewed(at(ofSeconds(19)), ofSeconds(30), ROUND_TRIP, at(ofSeconds(19)));
        assertThat(lease.isHeld(at(ofMillis(19_999)))).isTrue();
        assertThat(lease.isHeld(at(ofSeconds(20)))).isFalse();
        assertThat(lease.isPastMaxHold(at(ofSeconds(20)))).isTrue();
    }

    @Test
    void minHoldTimeIsNotRoundedDownToMilliseconds() {
        lease.bound(ofMillis(500), null);
        ClockReading early = new ClockReading(
                start.nanos() + ofMillis(500).toNanos() - 120_000,
                at(ofMillis(500)).wallMillis());
        assertThat(lease.minHoldLeft(early)).isEqualTo(120_000);
    }

    @Test
    void wallClockSetAheadDoesNotShortenAMinHoldTime() {
        lease.bound(ofSeconds(5), null);
        ClockReading setAhead = new ClockReading(at(ofSeconds(1)).nanos(), start.wallMillis() + 3_600_000);
        assertThat(lease.minHoldLeft(setAhead)).isEqualTo(ofSeconds(4).toNanos());
    }

    @Test
    void largestMinimumAndSmallestMaximumOfAllHandlesCount() {
        lease.bound(ofSeconds(5), ofSeconds(20));
        lease.bound(ofSeconds(8), ofSeconds(25));
        lease.bound(ofSeconds(1), null);
        assertThat(lease.minHoldLeft(at(ofSeconds(3)))).isEqualTo(ofSeconds(5).toNanos());
        assertThat(lease.nanosLeft(start)).isEqualTo(ofSeconds(20).toNanos());
    }

    @Test
    void leaseIsHandedOffWhileTwoFifthsOfItAreLeft() {
        LeaseState shortest = new LeaseState(start, ofMillis(100), start);
        assertThat(shortest.isWorthHandingOff(at(ofMillis(49)))).isTrue();
        assertThat(shortest.isWorthHandingOff(at(ofMillis(50)))).isFalse();
    }

    @Test
    void successorIsRenewedAsPlanned() {
        LeaseState successor = lease.copy(at(ofSeconds(1)));
        assertThat(successor.nanosUntilRenewal(at(ofSeconds(1))))
                .isEqualTo(ofSeconds(4).toNanos());
        assertThat(successor.renewalSlackNanos()).isEqualTo(ofMillis(1_500).toNanos());
    }

    @Test
    void renewalIsNotSentAgainWhileItsReplyIsDue() {
        assertThat(lease.next(at(ofSeconds(10)))).isEqualTo(LeaseState.Step.RENEW);

        assertThat(lease.next(at(ofSeconds(13)))).isEqualTo(LeaseState.Step.NOTHING);
        assertThat(lease.next(at(ofSeconds(15)))).isEqualTo(LeaseState.Step.RENEW);
    }

    @Test
    void failedRenewalIsRetriedAfterATwentiethOfTheLeaseWithJitter() {
        LeaseState shorter = new LeaseState(start, ofSeconds(10), start);

        shorter.renewalFailed(at(ofSeconds(4)), 0.25);

        assertThat(shorter.nanosUntilRenewal(at(ofSeconds(4))))
                .isEqualTo(ofMillis(375).toNanos());
    }

    @Test
    void firstReasonOfALossCounts() {
        assertThat(lease.lose(LossReason.NOT_HELD)).isTrue();
        assertThat(lease.lose(LossReason.EXPIRED)).isFalse();
        assertThat(lease.lossReason()).isEqualTo(LossReason.NOT_HELD);
    }

    @Test
    void lostAndReleasedAreFinal() {
        lease.lose(LossReason.NOT_HELD);
        assertThat(lease.release()).isFalse();

        LeaseState other = new LeaseState(start, ofSeconds(30), start);
        assertThat(other.release()).isTrue();
        assertThat(other.lose(LossReason.EXPIRED)).isFalse();
        assertThat(other.isHeld(start)).isFalse();
    }

    private ClockReading at(Duration after) {
        return new ClockReading(start.nanos() + after.toNanos(), start.wallMillis() + after.toMillis());
    }
}
