package io.distributedlock;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a lease has ended before its holder released it. Writes to resources that check the fencing token are
 * safe; other work may have overlapped with the next holder's. If the lease's last renewal failed, that error is the
 * cause.
 */
public final class LockLostException extends LockException {

    private static final long serialVersionUID = 1L;

    private final long fencingToken;
    private final LossReason reason;

    /**
     * For implementations of {@link LockManager}.
     *
     * @param lockName the lock, without namespace
     * @param message what happened and what it means
     * @param fencingToken token of the lost lease
     * @param reason why it was lost
     */
    public LockLostException(String lockName, String message, long fencingToken, LossReason reason) {
        this(lockName, message, fencingToken, reason, null);
    }

    /**
     * For implementations of {@link LockManager}.
     *
     * @param lockName the lock, without namespace
     * @param message what happened and what it means
     * @param fencingToken token of the lost lease
     * @param reason why it was lost
     * @param cause the error of the lease's last renewal; {@code null} if there was none
     */
    public LockLostException(
            String lockName, String message, long fencingToken, LossReason reason, @Nullable Throwable cause) {
        super(lockName, message, cause);
        this.fencingToken = fencingToken;
        this.reason = reason;
    }

    /** {@return the token of the lost lease} */
    public long fencingToken() {
        return fencingToken;
    }

    /** {@return why the lease was lost: the first reason that was noticed} */
    public LossReason reason() {
        return reason;
    }
}
