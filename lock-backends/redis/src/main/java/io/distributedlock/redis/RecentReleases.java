package io.distributedlock.redis;

import io.distributedlock.spi.LockClaim;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The latest releases, which are sent again after a reconnect. During a failover, the old primary may confirm a release
 * that the new one never gets, and the lock would stay taken until its lease expires. A repeated release names its
 * holder, so it ends no other grant. But if the failover has lost the next grant too, it frees the lock while that
 * holder still works (ADR 0009).
 */
final class RecentReleases {

    /** Limits the memory, and the requests that each instance adds to a failover. */
    private static final int CAPACITY = 1024;

    private record Release(LockClaim claim, Duration keep, long nanos) {

        boolean isNeeded(long now) {
            return Duration.ofNanos(now - nanos).compareTo(claim.leaseTime()) < 0;
        }
    }

    private final LongSupplier nanoTime;
    private final AtomicReferenceArray<@Nullable Release> latest = new AtomicReferenceArray<>(CAPACITY);
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicBoolean reconnected = new AtomicBoolean();

    RecentReleases(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void add(LockClaim claim, Duration keep) {
        latest.set(Math.floorMod(count.getAndIncrement(), CAPACITY), new Release(claim, keep, nanoTime.getAsLong()));
    }

    /** Whether a lock would still be taken if its release was lost. */
    boolean isAnyNeeded() {
        return needed(nanoTime.getAsLong()).findAny().isPresent();
    }

    void reconnected() {
        reconnected.set(true);
    }

    /** Whether there has been a reconnect, and a release that it may have lost. */
    boolean areToBeRepeated() {
        if (reconnected.get() && !isAnyNeeded()) {
            reconnected.set(false);
        }
        return reconnected.get();
    }

    /** @param release gets each claim, and what is left of the time for which its lock stays taken */
    void repeatIfReconnected(BiConsumer<LockClaim, Duration> release) {
        if (reconnected.get() && reconnected.getAndSet(false)) {
            long now = nanoTime.getAsLong();
            needed(now).forEach(recent -> {
                Duration left = recent.keep.minusNanos(now - recent.nanos);
                release.accept(recent.claim, left.isNegative() ? Duration.ZERO : left);
            });
        }
    }

    private Stream<Release> needed(long now) {
        return IntStream.range(0, CAPACITY)
                .mapToObj(latest::get)
                .filter(recent -> recent != null && recent.isNeeded(now));
    }
}
