package io.distributedlock;

/**
 * Thrown when a thread is interrupted while waiting for a lock. The interrupt flag is restored, and the locked work was
 * not run.
 */
public final class LockInterruptedException extends LockException {

    private static final long serialVersionUID = 1L;

    /**
     * For implementations of {@link LockManager}.
     *
     * @param lockName the lock, without namespace
     * @param message what was interrupted
     * @param cause the interrupt
     */
    public LockInterruptedException(String lockName, String message, InterruptedException cause) {
        super(lockName, message, cause);
    }
}
