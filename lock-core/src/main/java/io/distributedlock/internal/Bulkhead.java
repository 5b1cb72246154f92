package io.distributedlock.internal;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Limits the number of requests in flight, and queues the rest. Without a limit, a server that stalls for some seconds
 * would have to answer thousands of callers that have given up before it could renew a lease.
 */
public final class Bulkhead {

    private record Request<T>(
            Supplier<CompletableFuture<T>> send, BooleanSupplier isWanted, CompletableFuture<T> reply) {

        CompletableFuture<?> run() {
            if (!isWanted.getAsBoolean()) {
                reply.cancel(false);
                return reply;
            }
            try {
                return send.get().whenComplete((value, failure) -> {
                    if (failure == null) {
                        reply.complete(value);
                    } else {
                        reply.completeExceptionally(failure);
                    }
                });
            } catch (RuntimeException e) {
                reply.completeExceptionally(e);
                return reply;
            }
        }
    }

    private final Queue<Request<?>> waiting = new ConcurrentLinkedQueue<>();
    private final Semaphore permits;

    /** @param maxInFlight the maximum number of requests in flight */
    public Bulkhead(int maxInFlight) {
        permits = new Semaphore(maxInFlight);
    }

    /**
     * Sends a request as soon as the limit allows.
     *
     * @param request sends the request
     * @param isWanted whether a caller still waits for the reply; checked just before sending
     * @param <T> type of the reply
     * @return the reply; cancelled if the request was not sent because no caller was waiting any more
     */
    public <T> CompletableFuture<T> send(Supplier<CompletableFuture<T>> request, BooleanSupplier isWanted) {
        CompletableFuture<T> reply = new CompletableFuture<>();
        waiting.add(new Request<>(request, isWanted, reply));
        sendWaiting();
        return reply;
    }

    private void sendWaiting() {
        while (!waiting.isEmpty() && permits.tryAcquire()) {
            Request<?> next = waiting.poll();
            CompletableFuture<?> reply = next == null ? CompletableFuture.completedFuture(null) : next.run();
            if (reply.isDone()) {
                permits.release();
            } else {
                reply.whenComplete((_, _) -> {
                    permits.release();
                    sendWaiting();
                });
            }
        }
    }
}
