package io.distributedlock.redis.internal.connection;

import io.distributedlock.internal.Durations;
import io.lettuce.core.AbstractRedisClient;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A dedicated client that is created on first use and shut down by {@link #close}. */
public final class LazyClient<C extends AbstractRedisClient> implements Supplier<C>, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(LazyClient.class);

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
    public void close() {
        C present;
        synchronized (this) {
            closed = true;
            present = client;
        }
        if (present != null) {
            shutDown(present); // without the monitor, which one of the client's threads may be waiting for
        }
    }

    /**
     * Shuts a client down, and waits for a limited time. Lettuce's own {@code shutdown} waits without a limit for a
     * future that sometimes never completes (<a href="https://github.com/redis/lettuce/issues/2278">Lettuce 2278</a>).
     */
    public static void shutDown(AbstractRedisClient client) {
        try {
            client.shutdownAsync(0, RedisTimeouts.SHUTDOWN.toMillis(), TimeUnit.MILLISECONDS)
                    .get(RedisTimeouts.SHUTDOWN_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            log.warn(
                    "The Redis client for locks did not confirm its shutdown within {};"
                            + " closing continues, and some of its daemon threads may remain",
                    Durations.format(RedisTimeouts.SHUTDOWN_WAIT));
        } catch (ExecutionException e) {
            log.warn("The Redis client for locks failed to shut down", e.getCause());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
