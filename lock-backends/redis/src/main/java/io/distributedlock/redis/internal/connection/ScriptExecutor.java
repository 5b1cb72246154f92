package io.distributedlock.redis.internal.connection;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs scripts in Redis. */
public interface ScriptExecutor {

    /**
     * The arguments of a script that no caller has asked for. If it finds a replica, the connection stays open, so that
     * the callers' own requests get that error too.
     */
    interface Unprompted extends Supplier<String[]> {}

    /**
     * Runs a script once. The future fails when its reply is lost, though Redis may have run it.
     *
     * @param silenceTimeout how long a connection may be unresponsive before later commands use a new one
     * @param arguments called right before the script is sent
     */
    <T> CompletableFuture<T> eval(Duration silenceTimeout, Script script, String[] keys, Supplier<String[]> arguments);
}
