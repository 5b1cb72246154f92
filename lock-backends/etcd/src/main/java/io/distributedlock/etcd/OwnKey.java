package io.distributedlock.etcd;

import io.distributedlock.spi.LockClaim;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The key of a claim of this instance. */
final class OwnKey {

    final LockClaim claim;

    /** The key prefix of all claims of the lock. */
    final String lock;

    final String key;

    /** The etcd lease that the key was first attached to. After an election, {@link KeyMover} moves it. */
    final long lease;

    /** The revision in which the key was created for this claim; 0 = not known yet. */
    volatile long created;

    /** The claim is known to hold the lock, for as long as its key exists. */
    volatile boolean held;

    /** The claim entered a long queue. It watches only its predecessor, and reads only the claims directly ahead. */
    volatile boolean followsPredecessor;

    /** The queue ahead of the claim was long at the last read. */
    volatile boolean isFarBack;

    /** The claim has ended, and its key has to be deleted. */
    volatile boolean leaving;

    /** When the minHoldTime of a released lock ends, on the monotonic clock; {@code null} unless the lock is kept. */
    volatile @Nullable Long keptUntilNanos;

    private @Nullable CompletableFuture<Boolean> deletion;

    OwnKey(LockClaim claim, String lock, String key, long lease) {
        this.claim = claim;
        this.lock = lock;
        this.key = key;
        this.lease = lease;
    }

    /** Records that the key that etcd had for this claim is gone. */
    void forgetRevision() {
        held = false;
        created = 0;
    }

    /**
     * Starts a deletion unless one is in flight or has succeeded. After a success the key may belong to another claim.
     *
     * @return the outcome of the deletion; {@code false} if the key was deleted before
     */
    synchronized CompletableFuture<Boolean> deleteOnce(Supplier<CompletableFuture<Boolean>> request) {
        leaving = true;
        CompletableFuture<Boolean> earlier = deletion;
        if (earlier != null && !earlier.isDone()) {
            return earlier;
        }
        if (earlier != null && !earlier.isCompletedExceptionally()) {
            return CompletableFuture.completedFuture(false);
        }
        deletion = request.get();
        return deletion;
    }
}
