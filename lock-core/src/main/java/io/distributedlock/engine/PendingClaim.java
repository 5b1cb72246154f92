package io.distributedlock.engine;

import io.distributedlock.spi.LockClaim;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A claim in the store for the callers in a {@link LocalQueue}. {@link ClaimSender} sends it. */
final class PendingClaim {

    private final LockClaim claim;
    private final ClockReading since;
    private final long arrivals;
    private final boolean isRepeated;
    private volatile boolean withdrawn;
    private volatile boolean inconclusive;
    private volatile @Nullable Throwable lastFailure;

    /** @param isRepeated whether its caller has already had an {@linkplain #markInconclusive inconclusive} refusal */
    PendingClaim(LockClaim claim, ClockReading since, long arrivals, boolean isRepeated) {
        this.isRepeated = isRepeated;
        this.claim = claim;
        this.since = since;
        this.arrivals = arrivals;
    }

    LockClaim claim() {
        return claim;
    }

    String holder() {
        return claim.holder();
    }

    /** How many callers had entered its queue when it was made. */
    long arrivals() {
        return arrivals;
    }

    /** When its wait time ends, on the monotonic clock. */
    long ends() {
        return since.nanos() + claim.waitTime().toNanos();
    }

    /** What is left of the wait time; zero or less once it has elapsed. */
    long nanosLeft(ClockReading now) {
        return claim.waitTime().toNanos() - now.nanosSince(since);
    }

    /** Whether a grant of this claim can serve the request: lease time and minHoldTime must match. */
    boolean fits(ResolvedRequest request) {
        return claim.leaseTime().equals(request.leaseTime()) && claim.minHold().equals(request.minHoldTime());
    }

    void withdraw() {
        withdrawn = true;
    }

    boolean isWithdrawn() {
        return withdrawn;
    }

    /**
     * Records that its refusal may be due to a withdrawn claim of this instance. Its callers get a new claim, because
     * a late removal of this one could release a grant with the same holder.
     */
    void markInconclusive() {
        inconclusive = true;
    }

    boolean isRepeated() {
        return isRepeated;
    }

    boolean isInconclusive() {
        return inconclusive;
    }

    void failed(Throwable failure) {
        lastFailure = failure;
    }

    /** Why the last attempt of one of these claims failed; {@code null} when none did. */
    static @Nullable Throwable lastFailure(List<PendingClaim> claims) {
        return claims.stream()
                .map(claim -> claim.lastFailure)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
