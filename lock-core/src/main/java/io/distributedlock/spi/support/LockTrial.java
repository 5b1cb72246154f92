package io.distributedlock.spi.support;

import io.distributedlock.HolderInfo;
import io.distributedlock.internal.Environment;
import io.distributedlock.internal.Trials;
import io.distributedlock.internal.store.Causes;
import io.distributedlock.internal.store.LaterVersionException;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The result of acquiring a lock and releasing it immediately. Health checks use it, because only a real write reveals
 * a missing permission, a full disk or a read-only server.
 *
 * @param roundTrip how long the store took to grant or refuse the lock
 * @param grant the grant, already released; empty if others hold the lock
 */
public record LockTrial(Duration roundTrip, Optional<LockGrant> grant) {

    /**
     * The lock that all instances check concurrently. It cannot collide with application locks, whose names are never
     * blank.
     */
    public static final String SHARED_NAME = "";

    /** Whatever a failed trial leaves in the store expires after this time. */
    private static final Duration LEASE = Duration.ofSeconds(5);

    /**
     * Creates a claim for the backend's internal use.
     *
     * @param name the lock
     * @param purpose shown to others as the holder
     * @return a claim that does not wait
     */
    public static LockClaim claim(String name, String purpose) {
        HolderInfo info = new HolderInfo(purpose, "", Thread.currentThread().getName());
        return LockClaim.exclusive(name, Environment.SYSTEM.newId().toString(), LEASE, info);
    }

    /**
     * Acquires a lock and releases it.
     *
     * @param backend the backend to test
     * @param claim which lock, for whom
     * @return the result; fails if either request failed
     */
    public static CompletableFuture<LockTrial> run(LockBackend backend, LockClaim claim) {
        long sent = Environment.SYSTEM.nanoTime();
        return backend.acquire(claim)
                .handle((grant, failure) -> {
                    Duration roundTrip = Duration.ofNanos(Environment.SYSTEM.nanoTime() - sent);
                    if (failure != null && Causes.unwrap(failure) instanceof LaterVersionException) {
                        // An instance of a later version holds the lock in an unknown format. The store itself works.
                        return CompletableFuture.completedFuture(new LockTrial(roundTrip, Optional.empty()));
                    }
                    // Release after a failure too: the lock may have been granted.
                    CompletableFuture<Boolean> released = backend.release(claim, Duration.ZERO);
                    return failure != null
                            ? CompletableFuture.<LockTrial>failedFuture(failure)
                            : released.thenApply(_ -> new LockTrial(roundTrip, grant));
                })
                .thenCompose(trial -> trial);
    }

    /**
     * Tests a hand-off: acquires both permits of a lock, queues a third claim, and releases the permits. For stores in
     * which sharing and waiting need additional permissions. Whatever a failed trial leaves behind expires.
     *
     * @param backend a backend that handles the requests for a lock in order
     * @param name a lock that no other claim uses
     * @return whether the waiting claim acquired the lock. Fails if a request failed
     */
    public static CompletableFuture<Boolean> handsOff(LockBackend backend, String name) {
        LockClaim first = claim(name, Trials.HEALTH_CHECK).shared(2);
        LockClaim second = claim(name, Trials.HEALTH_CHECK).shared(2);
        LockClaim next = claim(name, Trials.HEALTH_CHECK).shared(2).withWaitTime(LEASE);
        return backend.acquire(first).thenCompose(_ -> backend.acquire(second)).thenCompose(_ -> {
            CompletableFuture<Optional<LockGrant>> waiting = backend.acquire(next);
            return backend.inspect(name) // replies once the claim is queued
                    .thenCompose(_ -> backend.release(first, Duration.ZERO))
                    .thenCompose(_ -> backend.release(second, Duration.ZERO))
                    .thenCompose(_ -> backend.release(next, Duration.ZERO))
                    .thenCombine(waiting, (nextHad, _) -> nextHad);
        });
    }
}
