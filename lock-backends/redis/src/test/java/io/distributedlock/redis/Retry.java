package io.distributedlock.redis;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Retries a call until Redis replies, as the engine does. */
public final class Retry {

    private Retry() {}

    public static <T> T untilReply(Supplier<CompletableFuture<T>> call) {
        AtomicReference<T> reply = new AtomicReference<>();
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(50))
                .ignoreException(CompletionException.class)
                .until(() -> {
                    reply.set(call.get().join());
                    return true;
                });
        return reply.get();
    }
}
