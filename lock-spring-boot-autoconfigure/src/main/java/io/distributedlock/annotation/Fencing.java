package io.distributedlock.annotation;

/** Where fencing tokens are checked, with {@link Guarantee#CORRECTNESS}. */
public enum Fencing {

    /**
     * In the method's transaction: before the method runs, the library enters a
     * {@link io.distributedlock.fencing.Fence} for each lock.
     */
    TRANSACTION,

    /**
     * In the method: it calls {@link io.distributedlock.fencing.Fence#enter(String, io.distributedlock.Lease)} with the
     * lease of each lock, before its first read. Otherwise the call throws {@link IllegalStateException} at its end.
     */
    MANUAL
}
