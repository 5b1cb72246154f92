package io.distributedlock.annotation;

/**
 * What a call does if the lock is still held after the wait time. If the store is unavailable, {@link OnOutage}
 * applies.
 */
public enum OnContention {

    /** Throws {@link io.distributedlock.LockNotAcquiredException}. */
    THROW,

    /**
     * Does not run the method, and returns {@code null}, {@link java.util.Optional#empty()}, a future of {@code null},
     * or an empty stream.
     */
    SKIP,

    /** Calls the {@link DistributedLock#fallback()} method instead, without the lock. */
    FALLBACK
}
