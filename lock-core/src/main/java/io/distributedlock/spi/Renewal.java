package io.distributedlock.spi;

import java.time.Duration;

/** Result of renewing one grant. */
public sealed interface Renewal {

    /**
     * The lease was extended.
     *
     * @param validFromNanos a {@link System#nanoTime()} reading <em>not later</em> than the moment from which the store
     *     counts the extended lease
     * @param lease the length of the lease, without lock-delay
     */
    record Renewed(long validFromNanos, Duration lease) implements Renewal {}

    /** The holder no longer holds the lock with this token: the lease is lost. */
    record NotHeld() implements Renewal {}

    /**
     * The outcome of the renewal is unknown. Applies to a single grant, for example if one of the store's servers did
     * not reply.
     *
     * @param cause the failure
     */
    record Unknown(Throwable cause) implements Renewal {}
}
