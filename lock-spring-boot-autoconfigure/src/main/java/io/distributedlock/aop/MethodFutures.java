package io.distributedlock.aop;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The futures that the method of one call has returned. Advice inside the lock may run the method several times, and
 * returns a future of its own, which does not pass a cancellation on.
 */
final class MethodFutures {

    private final Queue<CompletableFuture<?>> futures = new ConcurrentLinkedQueue<>();
    private volatile boolean isCancelled;
    private volatile @Nullable Object adviceFuture;

    void add(CompletableFuture<?> future) {
        futures.removeIf(MethodFutures::isDone); // advice that loops must not accumulate their results
        futures.add(future);
        if (isCancelled) {
            Futures.cancel(future);
        }
    }

    /** Whether one of them is still running, other than this one. */
    boolean anyRunsExcept(@Nullable Object known) {
        return futures.stream().anyMatch(future -> future != known && !isDone(future));
    }

    /** @param ofAdvice the future of the advice, which {@link #refusesStart} cancels */
    void cancel(@Nullable Object ofAdvice) {
        adviceFuture = ofAdvice;
        isCancelled = true;
        futures.forEach(Futures::cancel);
    }

    /** Whether the call is cancelled. If so, it stops waiting for the advice, which might retry forever. */
    boolean refusesStart() {
        if (!isCancelled) {
            return false;
        }
        Futures.cancel(adviceFuture);
        return true;
    }

    private static boolean isDone(CompletableFuture<?> future) {
        return future.toCompletableFuture().isDone(); // a minimal stage does not support isDone()
    }
}
