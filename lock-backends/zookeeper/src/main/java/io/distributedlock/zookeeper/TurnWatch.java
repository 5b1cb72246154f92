package io.distributedlock.zookeeper;

import io.distributedlock.LockMode;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.zookeeper.NodeWatch.Notification;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Watches the claims ahead of a waiting claim. */
final class TurnWatch {

    private final Session session;
    private final String lock;
    private final LockClaim claim;

    private volatile List<String> ahead = List.of();
    private volatile @Nullable Notification notification;
    private volatile long startedNanos;
    private Runnable cancel = () -> {};

    TurnWatch(Session session, String lock, LockClaim claim) {
        this.session = session;
        this.lock = lock;
        this.claim = claim;
    }

    /**
     * Returns the paths that were ahead at the last read, in order; empty if the claim is not waiting. No node can be
     * inserted among them.
     */
    List<String> ahead() {
        return ahead;
    }

    /** Returns what happened to the predecessor, or {@code null} while it exists. */
    @Nullable
    Notification notification() {
        return notification;
    }

    /**
     * Starts watching, and completes with whether the predecessor still exists. Only then will there be a notification,
     * and only one.
     */
    @SuppressWarnings("ReferenceEquality")
    CompletableFuture<Boolean> start(List<String> before, ClaimNode mine) {
        startedNanos = System.nanoTime();
        notification = null;
        ahead = before;
        Consumer<Notification> listener = received -> {
            if (ahead == before) {
                notification = received;
                session.wake().accept(claim.holder());
            }
        };
        if (claim.mode() == LockMode.SHARED) {
            session.sharedWaiters().add(lock, mine.path(), listener);
            cancel = () -> session.sharedWaiters().remove(lock, mine.path());
            return CompletableFuture.completedFuture(true);
        }
        NodeWatch watch = new NodeWatch(before.getLast(), listener);
        cancel = () -> watch.cancel(session.requests());
        CompletableFuture<?> own = mine.watch();
        return watch.set(session.requests())
                .thenCombine(own, (reply, _) -> !reply.isNoNode())
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        end();
                    }
                });
    }

    /** Whether the watch has been silent for the poll interval, so that a notification may have been lost. */
    boolean isPollDue() {
        return System.nanoTime() - startedNanos >= session.pollInterval().toNanos();
    }

    /** Called once the notification has been handled. */
    void end() {
        ahead = List.of();
    }

    /** Cancels the watch because the claim leaves or rereads the queue. */
    void cancel() {
        end();
        cancel.run();
    }
}
