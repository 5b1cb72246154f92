package io.distributedlock.zookeeper;

import io.distributedlock.LockMode;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.zookeeper.NodeWatch.News;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Watches the claims before one that waits. */
final class TurnWatch {

    private final Session session;
    private final String lock;
    private final LockClaim claim;

    private volatile List<String> ahead = List.of();
    private volatile @Nullable News news;
    private volatile long startedNanos;
    private Runnable cancel = () -> {};

    TurnWatch(Session session, String lock, LockClaim claim) {
        this.session = session;
        this.lock = lock;
        this.claim = claim;
    }

    /** Returns paths of the nodes that were ahead when the claim looked, in their order. None can join them. Empty if it does not wait. */
    List<String> ahead() {
        return ahead;
    }

    /** Returns what became of the last one ahead; {@code null} while it is there. */
    @Nullable
    News news() {
        return news;
    }

    /** Completes with whether the last one ahead still exists. Only then there will be news, once. */
    CompletableFuture<Boolean> start(List<String> before, ClaimNode mine) {
        startedNanos = System.nanoTime();
        news = null;
        ahead = before;
        Consumer<News> listener = heard -> {
            if (ahead == before) {
                news = heard;
                session.wake().accept(claim.holder());
            }
        };
        if (claim.mode() == LockMode.SHARED) {
            session.sharedWaiters().add(lock, mine.path(), listener);
            cancel = () -> session.sharedWaiters().remove(lock, mine.path());
            return CompletableFuture.completedFuture(true);
        }
        NodeWatch watch = new NodeWatch(before.get(before.size() - 1), listener);
        cancel = () -> watch.cancel(session.requests());
        CompletableFuture<?> own = mine.watch();
        return watch.set(session.requests())
                .thenCombine(own, (reply, unused) -> !reply.isNoNode())
                .whenComplete((isThere, failure) -> {
                    if (failure != null) {
                        end();
                    }
                });
    }

    /** Whether the watch has been silent for the poll interval, so that a notification may have been lost. */
    boolean isPollDue() {
        return System.nanoTime() - startedNanos >= session.pollInterval().toNanos();
    }

    /** The news was heard. */
    void end() {
        ahead = List.of();
    }

    /** The claim leaves, or reads the queue again. */
    void cancel() {
        end();
        cancel.run();
    }
}
