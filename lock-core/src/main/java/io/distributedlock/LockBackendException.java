package io.distributedlock;

import org.jspecify.annotations.Nullable;

/** The store was not reachable, too slow, or refused a command, or too many calls were waiting. Nothing was run. */
public final class LockBackendException extends LockException {

    private static final long serialVersionUID = 1L;

    /**
     * For implementations of {@link LockManager}.
     *
     * @param lockName the lock, without namespace
     * @param message which backend at which address could not do what
     * @param cause the client's exception; {@code null} if the store did not reply in time
     */
    public LockBackendException(String lockName, String message, @Nullable Throwable cause) {
        super(lockName, message, cause);
    }
}
