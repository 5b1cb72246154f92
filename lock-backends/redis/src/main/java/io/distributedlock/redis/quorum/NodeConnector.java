package io.distributedlock.redis.quorum;

import io.distributedlock.redis.internal.connection.ScriptExecutor;
import io.distributedlock.spi.BackendStatus;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The network between a quorum backend and its nodes. The deterministic simulation replaces it. */
interface NodeConnector extends AutoCloseable {

    /** The connection to one node, which is opened on first use and reopened after a failure. */
    record Connection(ScriptExecutor scripts, Supplier<CompletableFuture<BackendStatus>> healthCheck) {}

    /** @param admission runs on each new connection before any other command, and throws to refuse it */
    Connection to(RedisURI node, Consumer<RedisCommands<String, String>> admission);

    /** Closes all connections. */
    @Override
    void close();
}
