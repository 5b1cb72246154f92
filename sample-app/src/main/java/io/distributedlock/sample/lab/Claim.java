package io.distributedlock.sample.lab;

import io.distributedlock.LockMode;

/** An instance's claim to the lock: waiting, granted or ended. */
final class Claim {

    final String instance;
    final String holder;
    final LockMode mode;
    final long since;
    /** Which choice of a store the claim belongs to, see {@link LabSettings#epoch()}. */
    final int epoch;

    final String store;

    /** The fencing token; 0 without a lock, and before the grant. */
    long token;

    /** The fencing token as the page shows it: real ones have too many digits to compare at a glance. */
    int number;

    /** The stock as the instance sees it. It reads the value once, when its work begins. */
    int stock;

    /** When the lease expires unless it is renewed, in epoch milliseconds; 0 before the grant. */
    long until;

    /** Whether the instance has released or lost the lock, or no longer waits for it. */
    boolean ended;

    boolean granted;
    /** Whether the fence was on at the grant, which decides what happens to a stale write. */
    boolean isFenced;

    /** Whether the lock was released in the store, and so passed on before the lease expired. */
    boolean released;

    Claim(String instance, String holder, LockMode mode, long since, int epoch, String store) {
        this.instance = instance;
        this.holder = holder;
        this.mode = mode;
        this.since = since;
        this.epoch = epoch;
        this.store = store;
    }

    boolean isHeld(long now) {
        return granted && !ended && (token == 0 || until > now);
    }
}
