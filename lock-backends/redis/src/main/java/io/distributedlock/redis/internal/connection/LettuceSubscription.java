package io.distributedlock.redis.internal.connection;

import static java.util.function.Function.identity;

import io.distributedlock.internal.Durations;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** A subscription with its own Lettuce connection. */
final class LettuceSubscription implements Subscription {

    private final StatefulRedisPubSubConnection<String, String> connection;
    private final String channel;

    private LettuceSubscription(StatefulRedisPubSubConnection<String, String> connection, String channel) {
        this.connection = connection;
        this.channel = channel;
    }

    static Subscription subscribe(
            StatefulRedisPubSubConnection<String, String> connection,
            String channel,
            Consumer<String> messages,
            Consumer<Subscription> lost)
            throws Exception {
        Subscription subscription = new LettuceSubscription(connection, channel);
        try {
            connection.addListener(new RedisPubSubAdapter<String, String>() {
                @Override
                public void message(String toChannel, String message) {
                    messages.accept(message);
                }
            });
            connection.addListener(new RedisConnectionStateListener() {
                @Override
                public void onRedisDisconnected(RedisChannelHandler<?, ?> gone) {
                    lost.accept(subscription);
                }
            });
            connection
                    .async()
                    .subscribe(channel)
                    .toCompletableFuture()
                    .get(RedisTimeouts.REPLY.toMillis(), TimeUnit.MILLISECONDS);
            return subscription;
        } catch (TimeoutException _) {
            subscription.abandon();
            throw new RedisCommandTimeoutException(
                    "no reply to SUBSCRIBE within " + Durations.format(RedisTimeouts.REPLY));
        } catch (Throwable e) {
            subscription.abandon();
            throw e;
        }
    }

    @Override
    public boolean isOpen() {
        return connection.isOpen();
    }

    @Override
    public CompletableFuture<?> ping() {
        return connection
                .async()
                .ping()
                .toCompletableFuture()
                .handle((pong, failure) -> failure == null || failure instanceof RedisCommandExecutionException
                        ? CompletableFuture.completedFuture(pong)
                        : CompletableFuture.<String>failedFuture(failure))
                .thenCompose(identity());
    }

    @Override
    public void abandon() {
        ConnectionProvider.abandon(connection);
    }

    @Override
    public void close() {
        try {
            connection.async().unsubscribe(channel).await(RedisTimeouts.CLOSE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RuntimeException _) {
            // The connection broke, its client was shut down, or this thread was interrupted (Lettuce keeps the flag).
            // Closing the connection also ends the subscription.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            ConnectionProvider.close(connection);
        }
    }
}
