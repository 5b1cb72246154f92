package io.distributedlock.redis.internal.connection;

import io.distributedlock.internal.Backoff;
import io.distributedlock.internal.store.Causes;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a script may span locks on one connection. The absence of an error proves nothing: a sharding proxy
 * may run the script on the shard of its first key, where the other locks only seem to be free.
 *
 * <p>The probe writes keys of many hash slots, each with a separate script, which is routed like that of a lock. One
 * more script must then find them all. It needs no permission that locks do not need.
 */
final class CrossSlotProbe {

    private enum State {
        UNKNOWN,
        PROBING,
        ALLOWED,
        REFUSED
    }

    private static final Logger log = LoggerFactory.getLogger(CrossSlotProbe.class);

    /** The keys that the last script does not find expire, well after the timeout of any reply. */
    private static final String WRITE = "return redis.call('set', KEYS[1], '', 'px', 30000)";

    private static final String COUNT = "return redis.call('del', unpack(KEYS))";

    private static final Duration MAX_BACKOFF = Duration.ofMinutes(1);

    private final RedisAsyncCommands<String, String> redis;
    private final @Nullable Supplier<String[]> keys;
    private final String description;
    private final AtomicReference<State> state = new AtomicReference<>(State.UNKNOWN);

    private volatile Backoff backoff = new Backoff(RedisTimeouts.RETRY_BACKOFF, MAX_BACKOFF);
    private volatile long dueNanos = System.nanoTime();

    /**
     * Creates a probe without sending anything.
     *
     * @param keys returns unused keys in many hash slots; {@code null} if no script may span locks
     * @param description the server's name in messages
     */
    CrossSlotProbe(RedisAsyncCommands<String, String> redis, @Nullable Supplier<String[]> keys, String description) {
        this.redis = redis;
        this.keys = keys;
        this.description = description;
    }

    boolean hasPassed() {
        return state.get() == State.ALLOWED;
    }

    /** Probes a new connection. Waits briefly for the result, so that the requests that are queued can be batched. */
    void runAndWait() {
        try {
            run().get(RedisTimeouts.SILENCE.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException _) {
            // Requests are sent singly until the probe has passed.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Repeats a probe that had no result, for example because the server was loading its data. Does not block. */
    void retryIfDue() {
        if (keys != null && state.get() == State.UNKNOWN && System.nanoTime() - dueNanos >= 0) {
            run();
        }
    }

    /** Discards a passed probe if a script that spans locks was rejected: a service may be resharded while in use. */
    void scriptFailed(Throwable failure) {
        if (isRejection(failure)) {
            retryLater(State.ALLOWED);
        }
    }

    /** Every proxy has its own wording, so any error reply counts that has no other known cause. */
    private static boolean isRejection(Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        ErrorReply reply = ErrorReply.of(cause);
        return cause instanceof RedisCommandExecutionException && (reply == null || reply == ErrorReply.CROSS_SLOT);
    }

    private CompletableFuture<?> run() {
        if (keys == null || !state.compareAndSet(State.UNKNOWN, State.PROBING)) {
            return CompletableFuture.completedFuture(null);
        }
        String[] all = keys.get();
        CompletableFuture<Void> written = CompletableFuture.allOf(Stream.of(all)
                .map(key -> redis.eval(WRITE, ScriptOutputType.STATUS, key).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
        CompletableFuture<Long> counted =
                redis.<Long>eval(COUNT, ScriptOutputType.INTEGER, all).toCompletableFuture();
        return written.thenCompose(_ -> counted).whenComplete((found, failure) -> {
            if (failure == null && found == all.length) {
                state.set(State.ALLOWED);
            } else if (failure == null) {
                refuse("one script found only %s of %s keys, as behind a sharding proxy".formatted(found, all.length));
            } else if (!written.isCompletedExceptionally() && isRejection(failure)) {
                refuse("a script that spans hash slots got the reply '%s'"
                        .formatted(Causes.unwrap(failure).getMessage()));
            } else {
                retryLater(State.PROBING);
            }
        });
    }

    private void refuse(String reason) {
        state.set(State.REFUSED);
        log.info(
                "Requests to {} are not batched: {}. Set lock.redis.batching=false to skip this probe",
                description,
                reason);
    }

    private synchronized void retryLater(State from) {
        if (state.get() == from) {
            dueNanos = System.nanoTime() + backoff.delay().toNanos();
            backoff = backoff.next();
            state.set(State.UNKNOWN);
        }
    }
}
