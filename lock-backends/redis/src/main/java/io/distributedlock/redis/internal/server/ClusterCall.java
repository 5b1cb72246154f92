package io.distributedlock.redis.internal.server;

import static java.util.function.Function.identity;

import io.distributedlock.internal.store.Causes;
import io.distributedlock.redis.internal.connection.Redirect;
import io.distributedlock.redis.internal.connection.Script;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One script call in a Cluster. The call goes to the server that owns the hash slot of its first key, and follows
 * redirects.
 */
final class ClusterCall<T> {

    /** A slot migrates to a single server, so more redirects than this indicate a loop. */
    private static final int MAX_REDIRECTS = 5;

    private final ClusterTopology topology;
    private final Function<RedisURI, SingleServer> servers;
    private final Consumer<RedisURI> onMoved;
    private final Duration silenceTimeout;
    private final Script script;
    private final String[] keys;
    private final Supplier<String[]> arguments;
    private final int slot;
    private int redirects;

    /** @param onMoved gets the new server of the slot, before the script is sent there */
    ClusterCall(
            ClusterTopology topology,
            Function<RedisURI, SingleServer> servers,
            Consumer<RedisURI> onMoved,
            Duration silenceTimeout,
            Script script,
            String[] keys,
            Supplier<String[]> arguments) {
        this.topology = topology;
        this.servers = servers;
        this.onMoved = onMoved;
        this.silenceTimeout = silenceTimeout;
        this.script = script;
        this.keys = keys;
        this.arguments = arguments;
        this.slot = HashSlots.of(keys[0]);
    }

    CompletableFuture<T> run() {
        RedisURI server = topology.serverOf(slot);
        return server == null ? topology.known().thenCompose(_ -> send(topology.requireServerOf(slot))) : send(server);
    }

    private CompletableFuture<T> send(RedisURI server) {
        return followed(server, servers.apply(server).scripts().eval(silenceTimeout, script, keys, arguments));
    }

    private CompletableFuture<T> followed(RedisURI server, CompletableFuture<T> reply) {
        if (reply.state() == Future.State.SUCCESS) {
            return reply;
        }
        return reply.handle((value, error) ->
                        error == null ? CompletableFuture.completedFuture(value) : follow(server, Causes.unwrap(error)))
                .thenCompose(identity());
    }

    /** A server that redirects a script has not run it. */
    private CompletableFuture<T> follow(RedisURI server, Throwable error) {
        Redirect redirect = Redirect.of(error);
        if (redirect == null || ++redirects > MAX_REDIRECTS) {
            topology.refresh(); // the slot may have moved
            return CompletableFuture.failedFuture(error);
        }
        RedisURI other = ClusterTopology.sibling(server, redirect.host(), redirect.port());
        if (redirect.isAsk()) {
            return followed(
                    other, servers.apply(other).scriptsAfterAsking().eval(silenceTimeout, script, keys, arguments));
        }
        onMoved.accept(other);
        CompletableFuture<T> reply = send(other);
        topology.moved(slot, other); // not earlier: later commands must not overtake this one
        return reply;
    }
}
