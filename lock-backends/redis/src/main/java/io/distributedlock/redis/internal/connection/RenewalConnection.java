package io.distributedlock.redis.internal.connection;

import io.distributedlock.internal.DaemonThreads;
import io.distributedlock.internal.store.Causes;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A second connection with a thread of its own, which carries renewals while this JVM is short of CPU time (ADR 0041).
 * Each renewal also takes the shared connection, because this one can only confirm leases, and may have died while
 * idle.
 */
public final class RenewalConnection implements ScriptExecutor, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(RenewalConnection.class);

    private static final Duration BETWEEN_ATTEMPTS = Duration.ofMinutes(1);

    private static final String[] NONE = {};

    /** @param beside the shared connection that leads to the same server */
    private record Line(StatefulRedisConnection<String, String> connection, CommandWriter beside) {}

    private final SharedConnection shared;
    private final ConnectionProvider provider;
    private final Timing timing;
    private final AtomicLong attempted;
    private final AtomicReference<@Nullable RedisClient> client = new AtomicReference<>();

    private volatile @Nullable Line line;

    private volatile boolean closed;

    /** Creates an instance without connecting. */
    public RenewalConnection(SharedConnection shared, ConnectionProvider provider, Timing timing) {
        this.shared = shared;
        this.provider = provider;
        this.timing = timing;
        this.attempted = new AtomicLong(timing.nanoTime() - BETWEEN_ATTEMPTS.toNanos());
    }

    /** Starts to connect if necessary. During a shortage, that would take longer than a lease. */
    public void prepare() {
        long last = attempted.get();
        long now = timing.nanoTime();
        CommandWriter beside = shared.current();
        if (beside != null
                && usable() == null
                && now - last >= BETWEEN_ATTEMPTS.toNanos()
                && attempted.compareAndSet(last, now)) {
            try {
                DaemonThreads.start("lock-redis-connect", () -> open(beside));
            } catch (OutOfMemoryError _) {
                // The caller's renewal needs no thread.
            }
        }
    }

    private void open(CommandWriter beside) {
        RedisClient own = null;
        try {
            own = provider.clientWithOwnThread();
            shutDown(client.getAndSet(own));
            Line made = new Line(provider.connectWith(own), beside);
            String server = identity(send(made, Script.IDENTIFY, NONE, NONE));
            if (!server.isEmpty()
                    && server.equals(identity(shared.eval(RedisTimeouts.REPLY, Script.IDENTIFY, NONE, () -> NONE)))) {
                Line former = line;
                line = made;
                if (former == null || !former.beside.equals(beside)) {
                    beside.onDisconnect(this::shutDownIfUnusable);
                }
            }
        } catch (RuntimeException | ExecutionException | TimeoutException | InterruptedException e) {
            log.debug("Renewals have no connection of their own: {}", Causes.reasons(e));
        } finally {
            if (closed || usable() == null) {
                shutDown(own);
            }
        }
    }

    private static String identity(CompletableFuture<String> reply)
            throws ExecutionException, TimeoutException, InterruptedException {
        return reply.get(RedisTimeouts.CONNECTION.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void shutDown(@Nullable RedisClient unused) {
        if (unused != null) {
            long millis = RedisTimeouts.SHUTDOWN.toMillis();
            unused.shutdownAsync(0, millis, TimeUnit.MILLISECONDS);
            // Its resources own nothing, but would warn of a leak.
            unused.getResources().shutdown(0, millis, TimeUnit.MILLISECONDS);
        }
    }

    private void shutDownIfUnusable() {
        Line known = line;
        if (known != null && !known.beside.isOpen()) {
            shutDown(client.get());
        }
    }

    private @Nullable Line usable() {
        Line known = line;
        return known != null && known.beside.equals(shared.current()) && known.connection.isOpen() ? known : null;
    }

    @Override
    public <T> CompletableFuture<T> eval(
            Duration silenceTimeout, Script script, String[] keys, Supplier<String[]> arguments) {
        Line own = script == Script.RENEW && timing.cpuShortage().isPresent() ? usable() : null;
        if (own == null) {
            return shared.eval(silenceTimeout, script, keys, arguments);
        }
        String[] sent = arguments.get(); // once, because the lease counts from this call
        CompletableFuture<T> reply =
                shared.<T>eval(silenceTimeout, script, keys, () -> sent).copy();
        RenewalConnection.<T>send(own, script, keys, sent).thenAccept(flags -> {
            if (flags instanceof String text && text.matches("1+") && own.equals(usable())) {
                reply.complete(flags);
            }
        });
        return reply;
    }

    private static <T> CompletableFuture<T> send(Line line, Script script, String[] keys, String[] arguments) {
        CompletableFuture<T> reply = new CompletableFuture<>();
        ScriptRequest<T> request = new ScriptRequest<>(script, keys, arguments, (value, failure) -> {
            if (failure == null) {
                reply.complete(value);
            } else {
                reply.completeExceptionally(failure);
            }
        });
        try {
            request.sendOn(line.connection.async());
        } catch (RuntimeException e) {
            request.fail(e);
        }
        return reply;
    }

    @Override
    public void close() {
        closed = true;
        RedisClient own = client.get();
        if (own != null) {
            LazyClient.shutDown(own);
            shutDown(own);
        }
    }
}
