package io.distributedlock;

/** The outcome of a release. */
public enum ReleaseOutcome {

    /** The lock is free for others. */
    RELEASED,

    /**
     * The lock is released later, because an outer handle is open or {@code minHoldTime} has not elapsed, or its
     * release was just sent.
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
