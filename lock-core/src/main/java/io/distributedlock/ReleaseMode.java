package io.distributedlock;

/** Whether a release waits for the store's reply. */
public enum ReleaseMode {

    /** The release returns when the store has replied, with its outcome. */
    CONFIRMED,

    /**
     * The release returns when the request is sent, with {@link ReleaseOutcome#DEFERRED}. Later requests of this
     * instance are sent after it. It is retried like any other release, and {@link LockListener#released} gets the
     * outcome. Later requests do not wait for such a retry, so they can find the lock still taken.
     */
    PIPELINED
}
