package io.distributedlock.etcd;

import io.distributedlock.spi.LockClaim;

/** The key of a claim of this instance. */
final class OwnKey {

    final LockClaim claim;

    /** The key prefix of all claims of the lock. */
    final String lock;

    final String key;

    /** The etcd lease that the key is attached to. */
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

    OwnKey(LockClaim claim, String lock, String key, long lease) {
        this.claim = claim;
        this.lock = lock;
        this.key = key;
        this.lease = lease;
    }
}
