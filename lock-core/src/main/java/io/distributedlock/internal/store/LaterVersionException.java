package io.distributedlock.internal.store;

/** The stored data of a lock is in the format of a later version. It cannot be read, so no decision is based on it. */
public final class LaterVersionException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception whose message names the lock and the fix.
     *
     * @param lock the name of the lock
     * @param cause the parse error
     */
    public LaterVersionException(String lock, Throwable cause) {
        super(
                ("Lock '%s' was written by a later version; upgrade this instance."
                                + " If it was edited instead, delete it from the store")
                        .formatted(lock),
                cause);
    }
}
