package io.distributedlock.benchmarks.trial;

import io.distributedlock.testserver.RedisNodesExtension;
import io.distributedlock.testserver.TcpProxy;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** A Redis server with default persistence, so a crash loses the last minute. Optionally has a replica. */
final class FailingRedis implements FailingStore {

    private static final String LOOPBACK = "127.0.0.1";
    private static final Duration LAG = Duration.ofMinutes(1);

    private final RedisNodesExtension servers = new RedisNodesExtension(2);
    private final TcpProxy replication;

    FailingRedis(boolean replicated) throws Exception {
        servers.open();
        replication = new TcpProxy(port(0));
        if (replicated) {
            on(1, replica -> {
                replica.replicaof(LOOPBACK, replication.port());
                while (!replica.info("replication").contains("master_link_status:up")) {
                    Pause.millis(100);
                }
            });
        }
    }

    private int port(int server) {
        String uri = servers.uris().get(server);
        return Integer.parseInt(uri.substring(uri.lastIndexOf(':') + 1));
    }

    private void on(int server, Consumer<RedisCommands<String, String>> commands) {
        RedisClient client = RedisClient.create(servers.uris().get(server));
        try {
            commands.accept(client.connect().sync());
        } finally {
            client.shutdown(Duration.ZERO, Duration.ofSeconds(2));
        }
    }

    @Override
    public int port() {
        return port(0);
    }

    @Override
    public void kill() {
        servers.kill(0);
    }

    @Override
    public void start() {
        servers.start(0);
    }

    @Override
    public void delayReplicas() {
        replication.delayReplies(LAG);
    }

    /** Fails over like a managed Redis, whose address then points to the new primary. */
    @Override
    public void failOver(List<TcpProxy> links) {
        servers.kill(0);
        on(1, RedisCommands::replicaofNoOne);
        links.forEach(link -> link.redirectTo(port(1)));
    }

    @Override
    public void close() throws Exception {
        replication.close();
        servers.close();
    }
}
