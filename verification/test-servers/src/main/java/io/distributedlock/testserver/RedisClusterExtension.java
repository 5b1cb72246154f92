package io.distributedlock.testserver;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A Redis Cluster: masters that share the hash slots, each with one replica. {@link #uris()} has the masters first,
 * then their replicas in the same order. A server that is restarted rejoins automatically.
 */
public final class RedisClusterExtension extends RedisGroup {

    private static final int SLOTS = 16_384;
    private static final int SLOTS_IN_A_LINE = 4_096; // Redis accepts inline commands of up to 64 KiB
    private static final int BUS_PORT_OFFSET = 10_000;

    private static final Duration FORM_TIMEOUT = Duration.ofSeconds(60);

    private final int masters;

    /**
     * Creates a Cluster, to be registered in a static field.
     *
     * @param masters the number of masters; three or more can promote a replica when one fails
     */
    public RedisClusterExtension(int masters) {
        this.masters = masters;
    }

    @Override
    String startAll(RedisBinary binary) throws IOException {
        for (int i = 0; i < 2 * masters; i++) {
            start(
                    binary,
                    reservePortWithBus(),
                    List.of(
                            "--cluster-enabled", "yes",
                            "--cluster-node-timeout", "2000",
                            "--cluster-require-full-coverage", "no",
                            "--cluster-config-file", "nodes",
                            "--repl-diskless-sync-delay", "0"));
        }
        form();
        return "Redis Cluster of " + servers.size() + " servers at " + String.join(", ", uris());
    }

    private void form() throws IOException {
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < servers.size(); i++) {
            RedisServerProcess server = servers.get(i);
            if (i < masters) {
                addSlots(server, SLOTS * i / masters, SLOTS * (i + 1) / masters);
            }
            server.run("CLUSTER SET-CONFIG-EPOCH " + (i + 1));
            server.run("CLUSTER MEET 127.0.0.1 " + servers.getFirst().port());
            ids.add(server.text("CLUSTER MYID"));
        }
        for (int i = masters; i < servers.size(); i++) {
            RedisServerProcess replica = servers.get(i);
            String master = ids.get(i - masters);
            await("replica " + i)
                    .atMost(FORM_TIMEOUT)
                    .until(() -> replica.run("CLUSTER REPLICATE " + master).equals("+OK"));
        }
        for (RedisServerProcess server : servers) {
            await("state of the Cluster")
                    .atMost(FORM_TIMEOUT)
                    .until(() -> isFormed(server.text("CLUSTER INFO"), server.text("INFO replication")));
        }
    }

    /**
     * Waits until all servers are up and agree on the masters. A pause can cause a failover even after it has ended.
     */
    public void awaitStable() {
        await("stable Cluster").pollDelay(Duration.ZERO).atMost(FORM_TIMEOUT).until(this::isStable);
    }

    private boolean isStable() throws IOException {
        Set<List<String>> views = new HashSet<>();
        for (RedisServerProcess server : servers) {
            String nodes = server.text("CLUSTER NODES");
            if (nodes.contains(",fail") || !isFormed(server.text("CLUSTER INFO"), server.text("INFO replication"))) {
                return false;
            }
            views.add(nodes.lines()
                    .filter(node -> node.contains("master"))
                    .map(node -> node.substring(0, node.indexOf(' ')))
                    .sorted()
                    .toList());
        }
        return views.size() == 1;
    }

    private boolean isFormed(String cluster, String replication) {
        return cluster.contains("cluster_state:ok")
                && cluster.contains("cluster_known_nodes:" + servers.size())
                && (replication.contains("master_link_status:up") || replication.contains("state=online"));
    }

    private static void addSlots(RedisServerProcess server, int from, int to) throws IOException {
        for (int first = from; first < to; first += SLOTS_IN_A_LINE) {
            server.run(IntStream.range(first, Math.min(first + SLOTS_IN_A_LINE, to))
                    .mapToObj(Integer::toString)
                    .collect(Collectors.joining(" ", "CLUSTER ADDSLOTS ", "")));
        }
    }

    /** The cluster bus uses a second port, 10,000 above the first. */
    private static int reservePortWithBus() throws IOException {
        int port;
        do {
            port = ServerPorts.reserve();
        } while (!ServerPorts.isFree(port + BUS_PORT_OFFSET));
        return port;
    }
}
