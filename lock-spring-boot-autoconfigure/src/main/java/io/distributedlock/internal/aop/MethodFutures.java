package io.distributedlock.internal.aop;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * The futures that the method of one call has returned. Advice inside the lock may run the method several times, and
 * returns a future of its own, which does not pass a cancellation on.
 */
final class MethodFutures {

    private final Queue<CompletionStage<?>> futures = new ConcurrentLinkedQueue<>();
    private volatile boolean refusesAttempts;

    void add(CompletionStage<?> future) {
        futures.removeIf(MethodFutures::isDone); // advice that loops must not accumulate their results
        futures.add(future);
        if (refusesAttempts) {
            Futures.cancel(future);
        }
    }

    /** Completes normally when those so far have ended. */
    CompletableFuture<?> ended() {
        return CompletableFuture.allOf(futures.stream()
                .filter(future -> !isDone(future))
                .map(future -> Futures.of(future).exceptionally(_ -> null))
                .toArray(CompletableFuture<?>[]::new));
    }

    boolean isEmpty() {
        return futures.isEmpty();
    }

    /** Whether advice has returned this object in place of a future of the method. */
    @SuppressWarnings("ReferenceEquality")
    boolean areWrappedBy(@Nullable Object returned) {
        return futures.stream().anyMatch(future -> future != returned);
    }

    boolean refusesAttempts() {
        return refusesAttempts;
    }

    /** Stops the work after a loss, and keeps advice from starting the method again. */
    void cancel() {
        refusesAttempts = true;
        futures.forEach(Futures::cancel);
    }

    /** A stage that cannot tell counts as done. */
    private static boolean isDone(CompletionStage<?> stage) {
        if (stage instanceof CompletableFuture<?>) {
            return stage.toCompletableFuture().isDone(); // a minimal stage does not support isDone()
        }
        return !(stage instanceof Future<?> future) || future.isDone();
    }
}
