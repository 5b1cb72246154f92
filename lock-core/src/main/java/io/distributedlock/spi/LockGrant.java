package io.distributedlock.spi;

import java.time.Duration;

/**
 * A claim that has acquired its lock.
 *
 * @param claim the claim
 * @param token the fencing token, or the first of a range if several were reserved: positive, at most 2^53 − 1, and
 *     greater than every earlier token of this lock
 * @param tokens how many tokens were reserved, at least 1
 * @param validFromNanos a {@link System#nanoTime()} reading <em>not later</em> than the moment at which the store
 *     started to count this lease; usually taken before the request was sent
 * @param lease the length of the lease as granted, without lock-delay
 */
public record LockGrant(LockClaim claim, long token, int tokens, long validFromNanos, Duration lease) {

    /** The greatest token: Lua, JSON and JavaScript represent integers exactly up to this value. */
    public static final long MAX_TOKEN = (1L << 53) - 1;

    /** Checks that all tokens are within range. */
    public LockGrant {
        if (tokens < 1 || token < 1 || token > MAX_TOKEN - (tokens - 1)) {
            throw new IllegalArgumentException(
                    "The fencing token of lock '%s' must be between 1 and 2^53 - 1, but was %s (range of %s)"
                            .formatted(claim.name(), token, tokens));
        }
    }

    /**
     * Returns a copy whose claim has another lease time.
     *
     * @param lease the lease time to renew with
     * @return a changed copy
     */
    public LockGrant renewedWith(Duration lease) {
        return new LockGrant(claim.withLeaseTime(lease), token, tokens, validFromNanos, this.lease);
    }
}
