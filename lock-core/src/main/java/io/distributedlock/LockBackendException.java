package io.distributedlock;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the store is unreachable, too slow or rejects a command, or when too many calls are waiting. The locked
 * work was not run.
 */
public final class LockBackendException extends LockException {

    private static final long serialVersionUID = 1L;

    private final boolean outage;

    /**
     * For implementations of {@link LockManager}.
     *
     * @param lockName the lock, without namespace
     * @param message the failed operation, the backend and its address
     * @param cause the client's exception; {@code null} if the store did not reply in time
     */
    public LockBackendException(String lockName, String message, @Nullable Throwable cause) {
        this(lockName, message, cause, false);
    }

    /**
     * For implementations of {@link LockManager}.
     *
     * @param lockName the lock, without namespace
     * @param message the failed operation, the backend and its address
     * @param cause the client's exception; {@code null} if the store did not reply in time
     * @param outage the result of {@link #isOutage()}
     */
    public LockBackendException(String lockName, String message, @Nullable Throwable cause, boolean outage) {
        super(lockName, message, cause);
        this.outage = outage;
    }

    /**
     * Whether a lock was not acquired because the store is unavailable.
     *
     * @return {@code false} if the store rejected the request, as with a wrong password, and after a limit or a
     *     shutdown
     */
    public boolean isOutage() {
        return outage;
    }
}
