package io.distributedlock.redis.internal.connection;

import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.RedisURI;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Writes commands to one connection in submission order, singly or in batches. Only one thread may send at a time. */
final class CommandWriter {

    private final StatefulRedisConnection<String, String> connection;
    private final CrossSlotProbe crossSlot;
    private final Duration replyTimeout;
    private volatile long lastReplyNanos = System.nanoTime();

    /** The last command sent, if it is a batch. It accepts more requests until the client encodes it. */
    private @Nullable ScriptBatch last;

    /** @param crossSlot the probe of this connection */
    CommandWriter(StatefulRedisConnection<String, String> connection, CrossSlotProbe crossSlot) {
        this.connection = connection;
        this.crossSlot = crossSlot;
        this.replyTimeout = takeOverTimeout(connection);
    }

    /** The client's command timeout would drop a reply that is read late, so {@link PendingCommands} applies it. */
    private static Duration takeOverTimeout(StatefulRedisConnection<?, ?> connection) {
        TimeoutOptions options = connection.getOptions().getTimeoutOptions();
        Duration timeout = connection.getTimeout();
        connection.setTimeout(RedisURI.DEFAULT_TIMEOUT_DURATION);
        boolean applies = options.isTimeoutCommands() && options.isApplyConnectionTimeout() && !timeout.isZero();
        return applies && timeout.compareTo(RedisTimeouts.REPLY) < 0 ? timeout : RedisTimeouts.REPLY;
    }

    Duration replyTimeout() {
        return replyTimeout;
    }

    CrossSlotProbe crossSlot() {
        return crossSlot;
    }

    /** The action is called when the connection breaks. */
    void onDisconnect(Runnable action) {
        connection.addListener(new RedisConnectionStateListener() {
            @Override
            public void onRedisDisconnected(RedisChannelHandler<?, ?> gone) {
                action.run();
            }
        });
    }

    boolean isOpen() {
        return connection.isOpen();
    }

    void replied() {
        lastReplyNanos = System.nanoTime();
    }

    boolean isSilentSince(long nanos) {
        return nanos - lastReplyNanos > 0;
    }

    /** Returns the API for an unbatched command. Later requests are sent after that command. */
    RedisAsyncCommands<String, String> commands() {
        last = null;
        return connection.async();
    }

    void send(ScriptRequest<?> request) {
        if (request.spansLocks()) {
            sendSpanning(request);
        } else if (!crossSlot.hasPassed() || !ScriptBatch.accepts(request)) {
            request.sendOn(commands());
        } else if (last == null || !last.add(request)) {
            ScriptBatch next = new ScriptBatch(crossSlot::scriptFailed);
            next.add(request);
            next.sendOn(commands());
            last = next;
        }
    }

    /** The request may have been assembled for an earlier connection, which led to another server. */
    private <T> void sendSpanning(ScriptRequest<T> request) {
        if (!crossSlot.hasPassed()) {
            request.fail(new IllegalStateException(
                    "A script for several locks was not sent: the new connection may lead to several shards"));
            return;
        }
        request.sendOn(commands(), (value, failure) -> {
            if (failure == null) {
                request.complete(value);
            } else {
                crossSlot.scriptFailed(failure);
                request.fail(failure);
            }
        });
    }

    /** Closes the connection and fails its pending commands. Idempotent. */
    void abandon() {
        ConnectionProvider.abandon(connection);
    }

    void close() {
        ConnectionProvider.close(connection);
    }
}
