package io.distributedlock;

/** The outcome of a release. */
public enum ReleaseOutcome {

    /** The lock is free for others. */
    RELEASED,

    /**
     * The lock is not known to be free yet: an outer handle is still open, the {@code minHoldTime} has not elapsed, or
     * the release was sent without waiting for the reply.
     */
    DEFERRED,

    /** The lease had already been lost. */
    ALREADY_LOST,

    /**
     * The store did not confirm the release. It is retried in the background until the store replies or the lease has
     * expired.
     */
    UNKNOWN
}
