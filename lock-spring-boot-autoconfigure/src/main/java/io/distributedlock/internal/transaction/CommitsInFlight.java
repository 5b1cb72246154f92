package io.distributedlock.internal.transaction;

import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.springframework.transaction.TransactionExecution;

/**
 * Commits that have begun and not ended. A commit continues when its caller is cancelled or times out, and the next
 * holder of the lock must see its result.
 */
final class CommitsInFlight {

    /**
     * Commits of reactive transactions that began where no locked call was known. After a thread switch without context
     * propagation, any of them may belong to any asynchronous call. Static like Spring's own transaction state.
     */
    static final CommitsInFlight OF_UNKNOWN_CALLS = new CommitsInFlight();

    /** A commit whose own subscription was cancelled never reports its end. */
    private static final long TIMEOUT_SECONDS = 60;

    private static final Executor POLL = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run);

    /** The keys are weak, because a commit may never report its end. */
    private final Map<TransactionExecution, CompletableFuture<Boolean>> ends = new WeakHashMap<>();

    /** @param end completes when the commit has ended, unless a reactive after-commit callback fails */
    synchronized void add(TransactionExecution transaction, CompletableFuture<Boolean> end) {
        ends.values().removeIf(CompletableFuture::isDone);
        ends.put(transaction, end);
    }

    /** Completes when the commits that are in flight now have ended. */
    synchronized CompletableFuture<Void> ended() {
        return CompletableFuture.allOf(ends.entrySet().stream()
                .filter(commit -> !commit.getKey().isCompleted())
                .map(commit -> polled(commit.getKey(), commit.getValue())
                        .completeOnTimeout(false, TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .toArray(CompletableFuture[]::new));
    }

    /**
     * Spring notifies no listener if a reactive after-commit callback fails, but marks the transaction as completed.
     */
    private static CompletableFuture<Boolean> polled(TransactionExecution transaction, CompletableFuture<Boolean> end) {
        if (!end.isDone()) {
            POLL.execute(() -> {
                if (transaction.isCompleted()) {
                    end.complete(true);
                } else {
                    polled(transaction, end);
                }
            });
        }
        return end;
    }
}
