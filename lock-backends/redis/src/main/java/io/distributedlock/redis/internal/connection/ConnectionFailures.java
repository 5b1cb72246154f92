package io.distributedlock.redis.internal.connection;

import io.distributedlock.spi.support.Causes;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.RedisConnectionException;
import io.netty.channel.ConnectTimeoutException;

/** Adds the reason to connection failures. */
public final class ConnectionFailures {

    private ConnectionFailures() {}

    static boolean isTimeout(Throwable error) {
        Throwable root = Causes.root(error);
        return root instanceof RedisCommandTimeoutException || root instanceof ConnectTimeoutException;
    }

    /**
     * Returns an exception with both address and reason. Lettuce's message has only the address, and its cause only the
     * reason.
     */
    public static Throwable explain(Throwable error, String server) {
        ErrorReply reply = ErrorReply.of(Causes.root(error));
        if (reply != null) {
            return reply.explain(server, error);
        }
        Throwable reason = error.getCause();
        if (!(error instanceof RedisConnectionException) || reason == null) {
            return error;
        }
        String where = String.valueOf(error.getMessage()).replace("/<unresolved>", "") + ": ";
        if (reason instanceof IllegalStateException) { // its message names an internal class of Lettuce
            return new RedisConnectionException(
                    where + "the server closed the connection at once, as it does when maxclients is reached");
        }
        return new RedisConnectionException(where + reason.getMessage(), error);
    }
}
