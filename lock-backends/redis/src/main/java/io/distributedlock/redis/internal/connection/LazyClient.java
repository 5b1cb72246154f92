package io.distributedlock.redis.internal.connection;

import io.lettuce.core.AbstractRedisClient;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A dedicated client that is created on first use and shut down by {@link #close}. */
public final class LazyClient<C extends AbstractRedisClient> implements Supplier<C>, AutoCloseable {

    private final Supplier<C> factory;
    private @Nullable C client;
    private boolean closed;

    public LazyClient(Supplier<C> factory) {
        this.factory = factory;
    }

    @Override
    public synchronized C get() {
        if (closed) {
            throw new IllegalStateException("The client was closed"); // a new one would never be shut down
        }
        C present = client;
        if (present == null) {
            present = factory.get();
            client = present;
        }
        return present;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (client != null) {
            client.shutdown(Duration.ZERO, RedisTimeouts.SHUTDOWN);
        }
    }
}
