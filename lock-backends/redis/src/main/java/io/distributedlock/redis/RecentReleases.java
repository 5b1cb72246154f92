package io.distributedlock.redis;

import io.distributedlock.spi.LockClaim;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The latest releases, which are sent again after a restart or failover. The former server may have confirmed a release
 * that the new one lacks, and the lock would stay taken until its lease expires. A repeated release names its holder,
 * so it ends no other grant (ADR 0009).
 */
final class RecentReleases {

    /** Limits the memory, and the requests that each instance adds to a failover. */
    private static final int CAPACITY = 1024;

    private record Release(LockClaim claim, Duration keep, long nanos) {

        boolean isNeeded(long now) {
            return Duration.ofNanos(now - nanos).compareTo(claim.leaseTime()) < 0;
        }

        Duration keepLeft(long now) {
            Duration left = keep.minusNanos(now - nanos);
            return left.isNegative() ? Duration.ZERO : left;
        }
    }

    private final LongSupplier nanoTime;
    private final AtomicReferenceArray<@Nullable Release> latest = new AtomicReferenceArray<>(CAPACITY);
    private final AtomicInteger count = new AtomicInteger();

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

    /** @param release gets each claim, and a source of the time for which its lock still stays taken */
    void repeat(BiConsumer<LockClaim, Supplier<Duration>> release) {
        needed(nanoTime.getAsLong())
                .forEach(recent -> release.accept(recent.claim, () -> recent.keepLeft(nanoTime.getAsLong())));
    }

    private Stream<Release> needed(long now) {
        return IntStream.range(0, CAPACITY)
                .mapToObj(latest::get)
                .filter(recent -> recent != null && recent.isNeeded(now));
    }
}
