package io.distributedlock.zookeeper;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.data.Stat;

/**
 * Restarts the sequence numbers of a lock after 2³¹ claims. Only a new node has a new counter, and a node can be
 * deleted only without children. So an instance that has seen the overflow creates no more claims for that lock, the
 * queue drains, and the first claim that finds it empty replaces the node.
 */
final class Numbering {

    /** How often a claim checks whether the queue has drained. It has no position there, and so no node to watch. */
    static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** A replacement fails if another instance writes the note or creates an overflowed claim concurrently. */
    private static final int MAX_ATTEMPTS = 5;

    private final Requests requests;
    private final LockNodeCache nodes;
    private final LockNotes notes;

    Numbering(Requests requests, LockNodeCache nodes, LockNotes notes) {
        this.requests = requests;
        this.nodes = nodes;
        this.notes = notes;
    }

    /**
     * Restarts the numbering, unless another claim has done so.
     *
     * @param overflow the transaction that created a claim with an overflowed number
     * @return empty if the lock has numbers again; otherwise the queue that prevents the restart
     */
    CompletableFuture<Optional<ClaimQueue>> restart(String lock, long overflow) {
        return replaceIfDrained(lock, overflow, MAX_ATTEMPTS).thenApply(old -> {
            if (old.isEmpty()) {
                nodes.restarted(lock, overflow);
            }
            return old;
        });
    }

    private CompletableFuture<Optional<ClaimQueue>> replaceIfDrained(String lock, long overflow, int attemptsLeft) {
        return oldQueue(lock, overflow).thenCompose(old -> {
            if (old.isEmpty() || !old.get().holders().isEmpty() || attemptsLeft == 0) {
                return CompletableFuture.completedFuture(old);
            }
            return replace(lock, old.get())
                    .thenCompose(reply -> reply.isOk()
                            ? CompletableFuture.completedFuture(Optional.empty())
                            : replaceIfDrained(lock, overflow, attemptsLeft - 1));
        });
    }

    /** Deletes overflowed claims first: they never get the lock, and a peer may keep them while it retries. */
    private CompletableFuture<Reply> replace(String lock, ClaimQueue drained) {
        return requests.deleteAll(drained.overflowed()).thenCompose(_ -> notes.restartNumbering(lock));
    }

    /** Returns empty if the lock's node was deleted or replaced after the overflow. */
    private CompletableFuture<Optional<ClaimQueue>> oldQueue(String lock, long overflow) {
        CompletableFuture<Reply> synced = requests.sync(lock);
        return requests.children(lock).thenCombine(synced, (reply, _) -> {
            Stat stat = reply.stat();
            return stat == null || stat.getCzxid() > overflow
                    ? Optional.empty()
                    : Optional.of(new ClaimQueue(lock, reply.children()));
        });
    }

    /** Returns the error for a claim that could have the lock if it had a number. */
    static IOException exhausted(String name, String lock) {
        return new IOException(
                ("Lock '%s' was claimed 2^31 times, and ZooKeeper has no more sequence numbers for it; they restart"
                                + " when '%s' has no children but its note:"
                                + " let its holders release it, or force its release")
                        .formatted(name, lock));
    }
}
