package io.distributedlock.redis.internal.connection;

import io.distributedlock.internal.store.Causes;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.RedisConnectionException;
import io.netty.channel.ConnectTimeoutException;

/** Adds the reason to connection failures. */
public final class ConnectionFailures {

    private ConnectionFailures() {}

    /** Whether Redis is unreachable, silent or not ready. See {@code LockBackend#isOutage}. */
    public static boolean isOutage(Throwable failure, boolean hasEverGranted) {
        if (Causes.contain(failure, RedisCommandExecutionException.class::isInstance)) {
            ErrorReply reply = ErrorReply.of(Causes.root(failure));
            return reply != null && reply.isOutage(hasEverGranted);
        }
        return Causes.isNetworkFailure(failure)
                || (!Causes.isTlsRejection(failure)
                        && Causes.contain(
                                failure,
                                cause -> cause instanceof RedisConnectionException
                                        || cause instanceof RedisCommandTimeoutException));
    }

    static boolean isTimeout(Throwable error) {
        Throwable root = Causes.root(error);
        return root instanceof RedisCommandTimeoutException || root instanceof ConnectTimeoutException;
    }

    /**
     * Whether Lettuce has lost the reason for a failed handshake. It does so if the connection is already closed when
     * the connecting thread begins to listen for the result.
     */
    static boolean isReasonLost(Throwable error) {
        Throwable root = Causes.root(error);
        return root instanceof IllegalStateException
                && String.valueOf(root.getMessage()).startsWith("RedisHandshakeHandler not registered");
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
        if (isReasonLost(error)) { // its message names an internal class of Lettuce
            return new RedisConnectionException(where + "the connection was closed during the handshake. Check the user"
                    + " and password, and whether the server has reached maxclients");
        }
        return new RedisConnectionException(where + reason.getMessage(), error);
    }
}
