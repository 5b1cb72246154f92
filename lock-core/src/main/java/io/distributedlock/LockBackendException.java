package io.distributedlock;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the store is unreachable, too slow or rejects a command, or when too many calls are waiting. The locked
 * work was not run.
 */
public final class LockBackendException extends LockException {

    private static final long serialVersionUID = 1L;

    /**
     * For implementations of {@link LockManager}.
     *
     * @param lockName the lock, without namespace
     * @param message the failed operation, the backend and its address
     * @param cause the client's exception; {@code null} if the store did not reply in time
     */
    public LockBackendException(String lockName, String message, @Nullable Throwable cause) {
        super(lockName, message, cause);
    }
}
