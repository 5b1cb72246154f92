package io.distributedlock.zookeeper;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.support.Alarms;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What all claims of this instance share.
 *
 * @param pollInterval how long a waiting claim relies on its watch before it reads the queue again
 * @param wake tells a claim by its holder that it may have the lock
 * @param isLeaving whether the claim of a holder was released
 */
record Session(
        Connection connection,
        Gate gate,
        SessionProof proof,
        SessionSize size,
        LockNodeCache nodes,
        SharedWaiters sharedWaiters,
        Alarms alarms,
        Requests requests,
        LockPaths paths,
        Duration pollInterval,
        Consumer<String> wake,
        Predicate<String> isLeaving) {

    /** Proves the session, see {@link SessionProof}. */
    CompletableFuture<Reply> confirm() {
        return requests.confirm(paths.base());
    }

    /** Whether another session has followed this one. While there is none, this one may still come back. */
    boolean isOver(long session) {
        long current = connection.sessionId();
        return current != 0 && current != session;
    }

    /**
     * Returns the lease that a claim gets: never longer than a proof of the session is worth. The lock-delay is the last part
     * of the session: the lease is over here, and no other claim gets the lock yet.
     */
    Duration leaseOf(LockClaim claim) {
        Duration most = SessionProof.worth(connection.sessionTimeout().minus(claim.lockDelay()));
        Duration lease = claim.leaseTime().compareTo(most) < 0 ? claim.leaseTime() : most;
        return lease.isNegative() ? Duration.ZERO : lease;
    }

    /**
     * Counts the node of a claim that is going to be created.
     *
     * @return why it must not be created: the session has no room for its lock-delay, or too many nodes; {@code null} if it may
     */
    @Nullable
    IOException admit(LockClaim claim, String node) {
        Duration longest = connection.sessionTimeout().minus(ZooKeeperSettings.MIN_SESSION_TIMEOUT);
        if (claim.lockDelay().isZero() || claim.lockDelay().compareTo(longest) <= 0) {
            return size.add(connection.sessionId(), node);
        }
        return new IOException(
                ("Lock '%s' has a lock-delay of %s, but ZooKeeper at %s ends a session after %s of silence, which"
                                + " leaves at most %s; shorten the delay, or lengthen the session, which the server's"
                                + " maxSessionTimeout bounds")
                        .formatted(
                                claim.name(),
                                claim.lockDelay(),
                                connection.address(),
                                connection.sessionTimeout(),
                                longest));
    }
}
