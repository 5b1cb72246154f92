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
                ("Stale fencing token %3$s for lock '%2$s': resource '%1$s' has seen a later holder."
                                + " Roll back; acquire the lock again to retry")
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
