package io.distributedlock;

/**
 * Thrown to break a deadlock: this call and others were waiting for each other's locks. The call that started waiting
 * most recently is aborted, and the others continue. No work was run under this lock.
 *
 * <p>To avoid deadlocks, acquire locks in the same order everywhere, or together with {@link LockManager#acquireAll}.
 */
public final class LockDeadlockException extends LockException {

    private static final long serialVersionUID = 1L;

    /**
     * For implementations of {@link LockManager}.
     *
     * @param lockName the lock that this call waited for, without namespace
     * @param message which calls hold and wait for which locks
     */
    public LockDeadlockException(String lockName, String message) {
        super(lockName, message, null);
    }
}
