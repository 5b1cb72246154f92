package io.distributedlock.zookeeper;

import io.distributedlock.internal.Durations;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.support.Alarms;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state and services shared by all claims of this instance.
 *
 * @param pollInterval how long a waiting claim relies on its watch before it reads the queue again
 * @param wake wakes the claim with this holder id, because it may now have the lock
 * @param isLeaving whether the claim of a holder was released
 */
record Session(
        Connection connection,
        Gate gate,
        SessionProof proof,
        SessionSize size,
        LockNodeCache nodes,
        Numbering numbering,
        SharedWaiters sharedWaiters,
        Alarms alarms,
        Requests requests,
        LockPaths paths,
        Duration pollInterval,
        Consumer<String> wake,
        Predicate<String> isLeaving) {

    /** Confirms that the session is alive, see {@link SessionProof}. */
    CompletableFuture<Reply> confirm() {
        return requests.confirm(paths.base());
    }

    /** Contacts the server without a write, see {@link Heartbeat}. */
    CompletableFuture<Reply> touch() {
        return requests.touch(paths.base());
    }

    /** Whether a new session has replaced the given one. Until then, the given one may still recover. */
    boolean hasEnded(long session) {
        long current = connection.sessionId();
        return current != 0 && current != session;
    }

    /**
     * Returns a claim's lease time, capped at how long a session confirmation is valid. The lock-delay is the last part
     * of the session timeout: the lease has expired locally, but no other claim gets the lock yet.
     */
    Duration leaseOf(LockClaim claim) {
        Duration most = SessionProof.worth(connection.sessionTimeout().minus(claim.lockDelay()));
        Duration lease = claim.leaseTime().compareTo(most) < 0 ? claim.leaseTime() : most;
        return lease.isNegative() ? Duration.ZERO : lease;
    }

    /**
     * Checks that a claim's node may be created, and counts it against the session's size.
     *
     * @return {@code null} if the node may be created; otherwise the error: the lock-delay does not fit into the
     *     session timeout, or the session has too many nodes
     */
    @Nullable
    IOException admit(LockClaim claim, String node) {
        Duration longest = connection.sessionTimeout().minus(ZooKeeperSettings.MIN_SESSION_TIMEOUT);
        if (claim.lockDelay().isZero() || claim.lockDelay().compareTo(longest) <= 0) {
            return size.add(connection.sessionId(), node);
        }
        return new IOException(("Lock '%s' has a lock-delay of %s, but ZooKeeper at %s has a session timeout of %s,"
                        + " which leaves at most %s; shorten the delay, or raise the timeout,"
                        + " which the server's maxSessionTimeout limits")
                .formatted(
                        claim.name(),
                        Durations.format(claim.lockDelay()),
                        connection.address(),
                        Durations.format(connection.sessionTimeout()),
                        Durations.format(longest)));
    }
}
