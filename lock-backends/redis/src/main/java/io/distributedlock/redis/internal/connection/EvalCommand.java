package io.distributedlock.redis.internal.connection;

import io.distributedlock.internal.store.Causes;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisNoScriptException;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import java.util.function.BiConsumer;

/**
 * Runs a script with EVALSHA, and falls back to EVAL if the server does not know the digest.
 *
 * @param <T> what the script returns
 */
interface EvalCommand<T> {

    /** @param withText whether to send the script's source instead of its digest */
    CommandArgs<String, String> encoded(boolean withText);

    CommandOutput<String, String, T> newOutput();

    /** Calls back with what the script returned, or with an exception. */
    default void sendOn(RedisAsyncCommands<String, String> redis, BiConsumer<? super T, ? super Throwable> callback) {
        redis.dispatch(CommandType.EVALSHA, newOutput(), encoded(false)).whenComplete((value, error) -> {
            if (error != null && isUnknownScript(Causes.unwrap(error))) {
                sendWithTextOn(redis, callback);
            } else {
                callback.accept(value, error);
            }
        });
    }

    /** Like {@link #sendOn}, but uses EVAL straight away. */
    default void sendWithTextOn(
            RedisAsyncCommands<String, String> redis, BiConsumer<? super T, ? super Throwable> callback) {
        redis.dispatch(CommandType.EVAL, newOutput(), encoded(true)).whenComplete(callback);
    }

    private static boolean isUnknownScript(Throwable error) {
        return error instanceof RedisNoScriptException
                || (error instanceof RedisCommandExecutionException
                        && String.valueOf(error.getMessage()).startsWith("NOSCRIPT"));
    }
}
