package io.distributedlock.internal.aop;

import io.distributedlock.internal.Blocking;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Utilities for any kind of future, including those that do not support {@code get} or {@code cancel}. */
final class Futures {

    private Futures() {}

    /** Returns a future with the same outcome as the stage. */
    static CompletableFuture<@Nullable Object> of(CompletionStage<?> stage) {
        CompletableFuture<@Nullable Object> end = new CompletableFuture<>();
        stage.whenComplete((value, failure) -> {
            if (failure == null) {
                end.complete(value);
            } else {
                end.completeExceptionally(reason(failure));
            }
        });
        return end;
    }

    /** Like {@link #of}, for the result of a method or fallback, which may be {@code null} or a plain value. */
    static CompletableFuture<@Nullable Object> ofResult(@Nullable Object returned) {
        if (returned instanceof CompletionStage<?> stage) {
            return of(stage);
        }
        CompletableFuture<@Nullable Object> done = new CompletableFuture<>();
        done.complete(returned);
        return done;
    }

    /** Unwraps the {@link CompletionException} that a dependent stage adds. */
    static Throwable reason(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    static void cancel(@Nullable Object work) {
        try {
            if (work instanceof Future<?> future) {
                future.cancel(true);
            }
        } catch (UnsupportedOperationException _) {
            // Nothing can stop it.
        }
    }

    /** Waits for a future or stage and rethrows its failure. An interrupt cancels it. */
    static void await(Object work) throws Throwable {
        try {
            if (work instanceof CompletionStage<?> stage) {
                Blocking.get(of(stage));
            } else {
                ((Future<?>) work).get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() == null ? e : e.getCause();
        } catch (InterruptedException e) {
            cancel(work);
            throw e;
        }
    }
}
