package io.distributedlock.etcd;

import io.distributedlock.spi.LockClaim;

/** The key of a claim of this instance. */
final class OwnKey {

    final LockClaim claim;

    /** How the keys of all claims of the lock begin. */
    final String lock;

    final String key;

    /** The etcd lease that the key hangs on. */
    final long lease;

    /** The revision in which the key was made for this claim; 0 = not known yet. */
    volatile long created;

    /** The claim is known to have the lock, for as long as its key is there. */
    volatile boolean held;

    /** The claim entered a long queue. It watches only its predecessor, and reads only the claims right before it. */
    volatile boolean followsPredecessor;

    /** The queue before the claim was long when it last read it. */
    volatile boolean isFarBack;

    /** The claim has ended, and the key shall go. */
    volatile boolean leaving;

    OwnKey(LockClaim claim, String lock, String key, long lease) {
        this.claim = claim;
        this.lock = lock;
        this.key = key;
        this.lease = lease;
    }
}
