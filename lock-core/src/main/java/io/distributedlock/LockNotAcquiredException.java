package io.distributedlock;

import java.time.Duration;

/** Thrown when others held the lock for the whole wait time. The locked work was not run. */
public final class LockNotAcquiredException extends LockException {

    private static final long serialVersionUID = 1L;

    private final Duration waited;

    /**
     * For implementations of {@link LockManager}.
     *
     * @param lockName the lock, without namespace
     * @param message who holds it, since when, and how long this caller waited
     * @param waited how long this caller waited
     */
    public LockNotAcquiredException(String lockName, String message, Duration waited) {
        super(lockName, message, null);
        this.waited = waited;
    }

    /** {@return how long the caller waited} */
    public Duration waited() {
        return waited;
    }
}
