package io.distributedlock.spi.support;

import io.distributedlock.HolderInfo;
import io.distributedlock.internal.Environment;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What a store did with a lock that was taken and released at once. For health checks: nothing less shows a missing right, a full
 * disk or a server that can only be read.
 *
 * @param roundTrip how long it took to grant or refuse the lock
 * @param grant the grant, which is over; empty if others have the lock
 */
public record LockTrial(Duration roundTrip, Optional<LockGrant> grant) {

    /** A lock that all instances check at the same time. No lock of an application is called so: names are not blank. */
    public static final String SHARED_NAME = "";

    /** After so long, the store forgets what a failed trial left. */
    private static final Duration LEASE = Duration.ofSeconds(5);

    /**
     * Makes a claim of the backend itself.
     *
     * @param name the lock
     * @param purpose what others see as its holder
     * @return a claim that does not wait
     */
    public static LockClaim claim(String name, String purpose) {
        HolderInfo info = new HolderInfo(purpose, "", Thread.currentThread().getName());
        return LockClaim.exclusive(name, Environment.SYSTEM.newId().toString(), LEASE, info);
    }

    /**
     * Takes a lock and releases it.
     *
     * @param backend the store
     * @param claim which lock, for whom
     * @return exceptional if either failed
     */
    public static CompletableFuture<LockTrial> run(LockBackend backend, LockClaim claim) {
        long sent = Environment.SYSTEM.nanoTime();
        return backend.acquire(claim)
                .handle((grant, failure) -> {
                    Duration roundTrip = Duration.ofNanos(Environment.SYSTEM.nanoTime() - sent);
                    if (failure != null && Causes.unwrap(failure) instanceof LaterVersionException) {
                        // An instance of a later version has the lock in a way that is unknown here. The store works.
                        return CompletableFuture.completedFuture(new LockTrial(roundTrip, Optional.empty()));
                    }
                    // Also after a failure: the lock may have been granted.
                    CompletableFuture<Boolean> released = backend.release(claim, Duration.ZERO);
                    return failure != null
                            ? CompletableFuture.<LockTrial>failedFuture(failure)
                            : released.thenApply(had -> new LockTrial(roundTrip, grant));
                })
                .thenCompose(trial -> trial);
    }

    /**
     * Takes the two permits of a lock, lets a third claim wait, and releases to it. For stores in which sharing and waiting need
     * further rights. What a trial that failed leaves behind expires.
     *
     * @param backend a store that handles the requests for a lock in their order
     * @param name a lock that no other claim wants
     * @return whether the claim that waited got the lock. Exceptional if a request failed
     */
    public static CompletableFuture<Boolean> handsOff(LockBackend backend, String name) {
        LockClaim first = claim(name, "health check").shared(2);
        LockClaim second = claim(name, "health check").shared(2);
        LockClaim next = claim(name, "health check").shared(2).withWaitTime(LEASE);
        return backend.acquire(first)
                .thenCompose(grant -> backend.acquire(second))
                .thenCompose(grant -> {
                    CompletableFuture<Optional<LockGrant>> waiting = backend.acquire(next);
                    return backend.inspect(name) // its reply comes when the claim is in the queue
                            .thenCompose(queued -> backend.release(first, Duration.ZERO))
                            .thenCompose(had -> backend.release(second, Duration.ZERO))
                            .thenCompose(had -> backend.release(next, Duration.ZERO))
                            .thenCombine(waiting, (nextHad, ended) -> nextHad);
                });
    }
}
