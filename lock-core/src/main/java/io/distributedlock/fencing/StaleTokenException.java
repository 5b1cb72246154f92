package io.distributedlock.fencing;

import io.distributedlock.LockException;

/**
 * Thrown when a fence rejects a stale token, because another holder has since acquired the lock. Write nothing, and
 * roll back the transaction. To retry, acquire the lock again and repeat the reads.
 */
public final class StaleTokenException extends LockException {

    private static final long serialVersionUID = 1L;

    private final String resource;
    private final long token;

    /**
     * Creates the exception. Called by fences.
     *
     * @param resource the name of the resource
     * @param token the rejected token
     */
    public StaleTokenException(String resource, FencingToken token) {
        super(
                token.lock(),
                "A later holder of lock '%2$s' than the one with fencing token %3$d has entered resource '%1$s': roll back, this work is out of date"
                        .formatted(resource, token.lock(), token.number()),
                null);
        this.resource = resource;
        this.token = token.number();
    }

    /** {@return the resource, as given to the fence} */
    public String resource() {
        return resource;
    }

    /** {@return the rejected token} */
    public long fencingToken() {
        return token;
    }
}
