package io.distributedlock.redis.quorum;

import io.distributedlock.redis.internal.connection.ConnectionProvider;
import io.distributedlock.redis.internal.connection.LazyClient;
import io.distributedlock.redis.internal.connection.RedisAddress;
import io.distributedlock.redis.internal.connection.SharedConnection;
import io.distributedlock.redis.internal.connection.Timing;
import io.distributedlock.redis.internal.server.RedisHealthCheck;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Connects to all nodes of a quorum with one dedicated client. */
final class LettuceNodeConnector implements NodeConnector {

    private record Node(SharedConnection connection, ConnectionProvider provider) {}

    private final LazyClient<RedisClient> client = new LazyClient<>(() -> {
        RedisClient made = RedisClient.create();
        made.setOptions(ConnectionProvider.options());
        return made;
    });
    private final List<Node> nodes = new CopyOnWriteArrayList<>();
    private final Timing timing;

    LettuceNodeConnector(Timing timing) {
        this.timing = timing;
    }

    @Override
    public Connection to(RedisURI node, Consumer<RedisCommands<String, String>> admission) {
        ConnectionProvider provider = ConnectionProvider.given(client, node);
        provider.checkEach(admission);
        SharedConnection connection =
                new SharedConnection(provider, timing, "Redis at " + RedisAddress.of(node), false);
        nodes.add(new Node(connection, provider));
        return new Connection(connection, RedisHealthCheck.withoutData(connection)::check);
    }

    @Override
    public void close() {
        for (Node node : nodes) {
            node.connection().close();
            node.provider().close();
        }
        client.close();
    }
}
