package io.distributedlock.aop;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Commits that have begun and not ended. A commit continues when its caller is cancelled or times out, and the next
 * holder of the lock must see its result.
 */
final class CommitsInFlight {

    /**
     * Commits of transactions that began where no locked call was known. After a thread switch without context
     * propagation, any of them may belong to any asynchronous call. Static like Spring's own transaction state.
     */
    static final CommitsInFlight OF_UNKNOWN_CALLS = new CommitsInFlight();

    /** A commit whose own subscription was cancelled never reports its end. */
    private static final long TIMEOUT_SECONDS = 60;

    /** Weak for the same reason. */
    private final Set<CompletableFuture<Boolean>> ends = Collections.newSetFromMap(new WeakHashMap<>());

    /** @param end completes when the commit has ended */
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    void add(CompletableFuture<Boolean> end) {
        synchronized (ends) {
            ends.add(end);
        }
        end.thenRun(() -> {
            synchronized (ends) {
                ends.remove(end);
            }
        });
    }

    /** Completes when the commits that are in flight now have ended. */
    CompletableFuture<Void> ended() {
        synchronized (ends) {
            return CompletableFuture.allOf(ends.stream()
                    .map(end -> end.completeOnTimeout(false, TIMEOUT_SECONDS, TimeUnit.SECONDS))
                    .toArray(CompletableFuture[]::new));
        }
    }
}
