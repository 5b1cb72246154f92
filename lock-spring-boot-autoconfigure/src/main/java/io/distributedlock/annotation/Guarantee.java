package io.distributedlock.annotation;

/** What a lock must guarantee. */
public enum Guarantee {

    /**
     * Avoids duplicate work. A holder that was paused for longer than its lease may briefly overlap with the next one.
     */
    EFFICIENCY,

    /**
     * Holders never overwrite each other's data: a holder that has lost its lock without noticing cannot write, because
     * the database rejects its fencing token. With {@link Fencing#TRANSACTION}, the method needs a transaction that
     * begins under the lock and can write; otherwise the application fails at startup, or the call throws before the
     * method runs.
     */
    CORRECTNESS
}
