package io.distributedlock.internal.store;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Sends requests to a store. */
public final class Requests {

    private Requests() {}

    /** Treats a client that throws like a request that has failed. */
    public static <T> CompletableFuture<T> send(Supplier<CompletableFuture<T>> request) {
        try {
            return Objects.requireNonNull(request.get(), "the client has returned no future");
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
