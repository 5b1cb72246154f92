package io.distributedlock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.redis.AcquireReply.InQueue;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ClaimStateTests {

    /**
     * Arbitrary values: nanoTime readings may be negative and may overflow.
     */
    private final long t0 = Long.MAX_VALUE - 1_000_000_000L;

    private final LockClaim terms = TestClaims.claim("a", Duration.ofSeconds(30), Duration.ofSeconds(10));
    private final ClaimState claim = new ClaimState(terms, "inbox", t0);

    @Test
    void aGrantInAReplyCountsFromWhenItsRequestWasSent() {
        claim.sending(at(100));

        LockGrant grant = claim.granted(new AcquireReply.Granted(7, 1));

        assertThat(grant.validFromNanos() - at(100)).isZero();
        assertThat(grant.lease()).isEqualTo(Duration.ofSeconds(30));
    }

    @Test
    void aClaimRetriesOnceMoreAfterThreeQuartersOfItsWaitTime() {
        assertThat(claim.retryAfter(millis(30_000), at(0))).isEqualTo(Duration.ofMillis(7_500));
        assertThat(claim.retryAfter(millis(30_000), at(7_400))).isEqualTo(Duration.ofMillis(100));
        assertThat(claim.retryAfter(millis(30_000), at(7_500))).isEqualTo(Duration.ofSeconds(30));
        assertThat(claim.retryAfter(millis(200), at(7_000))).isEqualTo(Duration.ofMillis(200));
    }

    @Test
    void aClaimThatTheServerDroppedIsNoticed() {
        assertThat(claim.queued(taken(InQueue.NEW))).isFalse();
        assertThat(claim.queued(taken(InQueue.SAME))).isFalse();
        assertThat(claim.queued(taken(InQueue.NEW))).isTrue();

        // A restarted server has no queued claims.
        claim.reconnected();
        assertThat(claim.queued(taken(InQueue.NEW))).isFalse();
    }

    private static AcquireReply.Taken taken(InQueue inQueue) {
        return new AcquireReply.Taken(inQueue, 30_000);
    }

    private long at(long millis) {
        return t0 + millis(millis);
    }

    private static long millis(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }
}
