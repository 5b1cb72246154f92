package io.distributedlock.annotation;

/**
 * What a call does if the store is unavailable. An outage begins when a probe of the store has failed; contention,
 * pauses, limits, a shutdown and rejections by the store, such as a wrong password, are no outage. With
 * {@link #FALLBACK} and {@link #RUN}, a call that begins during a known outage does not wait, and an earlier one keeps
 * its wait time.
 *
 * @see io.distributedlock.LockBackendException#isOutage()
 */
public enum OnOutage {
    /** Throws {@link io.distributedlock.LockBackendException}. */
    THROW,
    /** Calls the {@link DistributedLock#fallback()} method instead, without the lock. */
    FALLBACK,
    /**
     * Runs the method without the lock, concurrently with other calls in this and other instances, which may still
     * reach the store and hold the lock. Not allowed with {@link Guarantee#CORRECTNESS}.
     */
    RUN
}
