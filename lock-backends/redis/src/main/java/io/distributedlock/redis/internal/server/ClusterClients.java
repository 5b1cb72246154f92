package io.distributedlock.redis.internal.server;

import io.distributedlock.redis.internal.connection.ConnectionProvider;
import io.distributedlock.redis.internal.connection.LazyClient;
import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The two clients for a Cluster: a cluster client that discovers the nodes, and a plain client with the same options
 * and threads that connects to each node. Nodes are thus treated like single servers, and no client resends a command.
 */
public final class ClusterClients implements AutoCloseable {

    private final Supplier<? extends AbstractRedisClient> cluster;
    private final @Nullable LazyClient<RedisClusterClient> own;

    // guarded by this
    private @Nullable RedisClient forServers;
    private @Nullable RedisClusterClient madeLike;
    private boolean closed;

    private ClusterClients(
            Supplier<? extends AbstractRedisClient> cluster, @Nullable LazyClient<RedisClusterClient> own) {
        this.cluster = cluster;
        this.own = own;
    }

    /** @param servers the seed nodes, from which the others are discovered */
    public static ClusterClients own(List<RedisURI> servers) {
        servers.forEach(ConnectionProvider::prepare);
        LazyClient<RedisClusterClient> own = new LazyClient<>(() -> {
            RedisClusterClient made = RedisClusterClient.create(servers);
            made.setOptions(
                    ClusterClientOptions.builder(ConnectionProvider.options()).build());
            return made;
        });
        return new ClusterClients(own, own);
    }

    /** @param client called when a connection is needed, and not before */
    public static ClusterClients given(Supplier<? extends AbstractRedisClient> client) {
        return new ClusterClients(client, null);
    }

    synchronized RedisClusterClient cluster() {
        if (closed) {
            throw new IllegalStateException("The client was closed"); // a new one would never be shut down
        }
        AbstractRedisClient present = cluster.get();
        if (present instanceof RedisClusterClient client) {
            return client;
        }
        throw new IllegalStateException(
                "Locks in a Redis Cluster need a RedisClusterClient, but the application's is a "
                        + present.getClass().getSimpleName());
    }

    @SuppressWarnings("ReferenceEquality")
    RedisClient forServers() {
        RedisClient replaced = null;
        RedisClient current;
        synchronized (this) {
            RedisClusterClient client = cluster();
            if (forServers == null || madeLike != client) {
                replaced = forServers;
                forServers = RedisClient.create(client.getResources());
                forServers.setOptions(client.getOptions());
                madeLike = client;
            }
            current = forServers;
        }
        shutDown(replaced);
        return current;
    }

    /** Must be called without the monitor, which one of the client's threads may be waiting for. */
    private static void shutDown(@Nullable RedisClient client) {
        if (client != null) {
            LazyClient.shutDown(client);
        }
    }

    @Override
    public void close() {
        RedisClient present;
        synchronized (this) {
            closed = true;
            present = forServers;
        }
        shutDown(present);
        if (own != null) {
            own.close();
        }
    }
}
