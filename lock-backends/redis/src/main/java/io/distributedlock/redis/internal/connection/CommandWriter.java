package io.distributedlock.redis.internal.connection;

import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Writes commands to one connection in submission order, singly or in batches. Only one thread may send at a time. */
final class CommandWriter {

    private final StatefulRedisConnection<String, String> connection;
    private final AtomicBoolean crossSlot;
    private volatile long lastReplyNanos = System.nanoTime();

    /** The last command sent, if it is a batch. It accepts more requests until the client encodes it. */
    private @Nullable ScriptBatch last;

    /** @param crossSlot whether a command may span hash slots; cleared when the server rejects such a command */
    CommandWriter(StatefulRedisConnection<String, String> connection, AtomicBoolean crossSlot) {
        this.connection = connection;
        this.crossSlot = crossSlot;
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
        if (!crossSlot.get() || !ScriptBatch.accepts(request)) {
            request.sendOn(commands());
        } else if (last == null || !last.add(request)) {
            ScriptBatch next = new ScriptBatch(crossSlot);
            next.add(request);
            next.sendOn(commands());
            last = next;
        }
    }

    /** Closes the connection and fails its pending commands. Idempotent. */
    void abandon() {
        ConnectionProvider.abandon(connection);
    }

    void close() {
        ConnectionProvider.close(connection);
    }
}
