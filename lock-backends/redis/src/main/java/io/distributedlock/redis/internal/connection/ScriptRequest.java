package io.distributedlock.redis.internal.connection;

import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.protocol.CommandArgs;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * One run of a script: for one lock, or to renew several.
 *
 * @param <T> what the script returns
 */
final class ScriptRequest<T> implements EvalCommand<T> {

    private final Script script;
    private final String[] keys;
    private final String[] arguments;
    private final BiConsumer<? super T, ? super Throwable> callback;

    /** @param callback called once, with what the script returned or with an exception */
    ScriptRequest(Script script, String[] keys, String[] arguments, BiConsumer<? super T, ? super Throwable> callback) {
        this.script = script;
        this.keys = keys;
        this.arguments = arguments;
        this.callback = callback;
    }

    boolean isAcquire() {
        return script == Script.ACQUIRE;
    }

    /** Whether this request is a {@linkplain ReleaseArguments#plain plain} release. */
    boolean isPlainRelease() {
        return script == Script.RELEASE && releaseArguments().isPlain();
    }

    /** Whether this request renews or reclaims several locks. */
    boolean spansLocks() {
        if (script == Script.RECLAIM) {
            return keys.length > ScriptKeys.COUNT;
        }
        if (script != Script.RENEW) {
            return false;
        }
        // The keys of a renewal all begin with the hash tag of their lock.
        String tag = keys[0].substring(0, keys[0].indexOf('}') + 1);
        return !Stream.of(keys).allMatch(key -> key.startsWith(tag));
    }

    AcquireArguments acquireArguments() {
        return AcquireArguments.of(arguments);
    }

    ReleaseArguments releaseArguments() {
        return ReleaseArguments.of(arguments);
    }

    ScriptKeys keys() {
        return ScriptKeys.of(keys);
    }

    /** Returns the tombstone key. Valid only for an acquire. */
    String tombstone() {
        return ScriptKeys.tombstoneOf(keys);
    }

    @Override
    public CommandArgs<String, String> encoded(boolean withText) {
        return script.encoded(withText, keys, arguments);
    }

    @Override
    public CommandOutput<String, String, T> newOutput() {
        return script.newOutput();
    }

    /** @param value what the script returned, or its exception */
    @SuppressWarnings("unchecked") // the server ran this script
    void complete(Object value) {
        if (value instanceof Throwable failure) {
            fail(failure);
        } else {
            callback.accept((T) value, null);
        }
    }

    void fail(Throwable cause) {
        callback.accept(null, cause);
    }

    void sendOn(RedisAsyncCommands<String, String> redis) {
        sendOn(redis, callback);
    }

    void sendWithTextOn(RedisAsyncCommands<String, String> redis) {
        sendWithTextOn(redis, callback);
    }
}
