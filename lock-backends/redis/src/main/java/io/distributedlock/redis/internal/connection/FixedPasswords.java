package io.distributedlock.redis.internal.connection;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.RedisCredentialsProvider.ImmediateRedisCredentialsProvider;
import io.lettuce.core.RedisURI;
import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/**
 * Keeps logins with a fixed password off the common {@code ForkJoinPool}, which the locked work may occupy. Lettuce
 * logs in on that pool unless the credentials provider is an {@link ImmediateRedisCredentialsProvider}, and Lettuce 7
 * wraps a URI's password in one that is not. An application's provider is left alone, because it may block or stream.
 */
final class FixedPasswords {

    private FixedPasswords() {}

    /** Replaces the provider of the URI's fixed password, if it has one, by an equivalent immediate one. */
    static void makeImmediate(RedisURI uri) {
        if (needsThePool(uri)) {
            RedisCredentialsProvider fixed = uri.getCredentialsProvider();
            ImmediateRedisCredentialsProvider immediate =
                    () -> fixed.resolveCredentials().toFuture().join();
            uri.setCredentialsProvider(immediate);
        }
    }

    /**
     * Returns a copy of the client's URI with an immediate provider. The client is not modified.
     *
     * @return {@code null} if the client has to connect with its own URI
     */
    static @Nullable RedisURI immediateUriOf(RedisClient client) {
        RedisURI uri = uriOf(client);
        // A copy would lack the Sentinels.
        if (uri == null || !needsThePool(uri) || !uri.getSentinels().isEmpty()) {
            return null;
        }
        RedisURI copy = RedisURI.builder(uri).build();
        makeImmediate(copy);
        return copy;
    }

    /** Lettuce's own providers are lambdas of {@link RedisURI} and its builder. */
    private static boolean needsThePool(RedisURI uri) {
        @Nullable RedisCredentialsProvider provider = uri.getCredentialsProvider();
        return provider != null && provider.getClass().getName().startsWith(RedisURI.class.getName() + "$");
    }

    /** Lettuce has no getter for it. A subclass or a proxy may connect elsewhere. */
    static @Nullable RedisURI uriOf(RedisClient client) {
        try {
            Field field = RedisClient.class.getDeclaredField("redisURI");
            return client.getClass() == RedisClient.class && field.trySetAccessible()
                    ? (RedisURI) field.get(client)
                    : null;
        } catch (ReflectiveOperationException _) {
            return null;
        }
    }
}
