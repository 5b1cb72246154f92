package io.distributedlock.benchmarks.adapter;

import java.util.concurrent.locks.Lock;

/** A single thread's handle for acquiring and releasing a lock. */
public interface Mutex {

    /** Returned by locks that have no fencing tokens. */
    long NO_TOKEN = 0;

    /**
     * Acquires the lock, waiting as long as necessary.
     *
     * @return the fencing token, or {@link #NO_TOKEN}
     * @throws Exception if the lock was not acquired
     */
    long acquire() throws Exception;

    /**
     * Acquires the lock without waiting.
     *
     * @return {@code false} if another caller holds the lock
     * @throws Exception if the outcome is unknown
     * @throws UnsupportedOperationException if no scenario needs this method of the adapter
     */
    default boolean tryAcquire() throws Exception {
        throw new UnsupportedOperationException("This adapter always waits");
    }

    /**
     * Returns whether the library reports the acquired lock as lost.
     *
     * @return {@code false} if the lock is held, or if the library cannot detect a loss
     */
    default boolean isLost() {
        return false;
    }

    /**
     * Releases the lock.
     *
     * @throws Exception if the lock was not held
     */
    void release() throws Exception;

    /** Adapts a JDK {@link Lock}, which has no fencing token. */
    static Mutex of(Lock lock) {
        return new Mutex() {
            @Override
            public long acquire() {
                lock.lock();
                return NO_TOKEN;
            }

            @Override
            public void release() {
                lock.unlock();
            }
        };
    }
}
