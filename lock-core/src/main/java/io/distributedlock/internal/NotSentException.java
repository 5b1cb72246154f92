package io.distributedlock.internal;

import java.util.concurrent.CancellationException;

/**
 * Signals that a request has certainly not changed the store, so that no removal has to follow. The SPI specifies a
 * {@link CancellationException} for this, which is what the backends of others throw.
 */
public final class NotSentException extends CancellationException {

    private static final long serialVersionUID = 1L;

    /** For a request that its caller no longer wants. */
    public NotSentException() {
        super("The claim has ended");
    }

    /** @param reason the failure that the caller gets */
    public NotSentException(Throwable reason) {
        super(reason.getMessage());
        initCause(reason);
    }

    /** Whether a backend's failure has this meaning. */
    public static boolean isSignalledBy(Throwable failure) {
        return failure instanceof CancellationException;
    }
}
