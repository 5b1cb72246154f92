package io.distributedlock;

/** Why a lease ended before its holder released it. */
public enum LossReason {

    /** The lease expired before the store confirmed a renewal: the store was unreachable or too slow. */
    EXPIRED,

    /** The store replied that this holder no longer holds the lock. */
    NOT_HELD,

    /** The lease expired while this JVM, or its host, was paused. */
    PAUSED,

    /** The lease reached its {@code maxHoldTime} and was no longer renewed. */
    MAX_HOLD_TIME,

    /** This instance was shut down, and the work under the lease did not end in time. */
    SHUTDOWN
}
