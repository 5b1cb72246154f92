package io.distributedlock.redis;

import static org.awaitility.Awaitility.await;

import io.distributedlock.testserver.RedisClusterExtension;
import io.distributedlock.testserver.storm.Store;
import io.distributedlock.testserver.storm.StormProcess;
import io.distributedlock.testserver.storm.StormTests;
import io.lettuce.core.MigrateArgs;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.cluster.models.partitions.ClusterPartitionParser;
import io.lettuce.core.cluster.models.partitions.Partitions;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Slot migrations and manual failovers lose nothing. */
@Tag("topologies")
class RedisClusterStormTests extends ClosingTests implements StormTests {

    @RegisterExtension
    static final RedisClusterExtension CLUSTER = new RedisClusterExtension(3);

    /** One lock of each kind in the workload. */
    private static final List<String> LOCKS = List.of("mutex-0", "read-write-0", "semaphore-0", "renewed-0");

    private final Map<String, Redis> nodesById = new TreeMap<>();
    private Redis first;

    /** @param arguments URL of a node, namespace */
    public static void main(String[] arguments) throws Exception {
        StormProcess.run(RedisLockBackend.clusterBuilder(List.of(RedisURI.create(arguments[0])))
                .namespace(arguments[1])
                .build());
    }

    @Override
    public Store store() {
        first = closedAfterTheTest(new Redis(CLUSTER.uris().get(0)));
        for (String uri : CLUSTER.uris()) {
            Redis node = closedAfterTheTest(first.at(uri));
            // On a slow machine, an automatic failover could lose writes.
            node.commands().configSet("cluster-replica-no-failover", "yes");
            nodesById.put(node.commands().clusterMyId(), node);
        }
        return Store.of(this::leftovers, CLUSTER.uris().get(0), first.namespace)
                .withoutProxies()
                .withFault("slot migration", () -> LOCKS.forEach(lock -> migrate(slotOf(lock))))
                .withFault("failover", () -> failOver(slotOf(LOCKS.get(0))));
    }

    private List<String> leftovers() {
        return awaitTopology().stream()
                .filter(node -> !node.hasNoSlots())
                .flatMap(node -> nodesById.get(node.getNodeId()).stored.leftovers().stream())
                .toList();
    }

    /** Moves the keys one by one, so that those of one lock are on two servers for a moment. */
    private void migrate(int slot) {
        Partitions topology = awaitTopology();
        Redis source = nodesById.get(topology.getMasterBySlot(slot).getNodeId());
        Redis target = topology.stream()
                .filter(node -> !node.hasNoSlots() && !node.hasSlot(slot))
                .map(node -> nodesById.get(node.getNodeId()))
                .findFirst()
                .orElseThrow();
        SlotMove move = new SlotMove(slot, source.commands(), target.uri, target.commands());
        move.begin();
        await().atMost(LONG).until(() -> {
            List<String> keys = source.commands().clusterGetKeysInSlot(slot, 100);
            for (String key : keys) {
                source.commands()
                        .migrate(
                                target.uri.getHost(),
                                target.uri.getPort(),
                                0,
                                LONG.toMillis(),
                                MigrateArgs.Builder.key(key));
            }
            return keys.isEmpty();
        });
        move.end();
    }

    private void failOver(int slot) {
        String primary = awaitTopology().getMasterBySlot(slot).getNodeId();
        RedisClusterNode replica = awaitTopology().stream()
                .filter(node -> primary.equals(node.getSlaveOf()))
                .findFirst()
                .orElseThrow();
        Redis promoted = nodesById.get(replica.getNodeId());
        await().atMost(LONG)
                .ignoreExceptionsInstanceOf(RedisException.class)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1)) // each command restarts the failover
                .until(() -> {
                    if (promoted.commands().role().get(0).equals("master")) {
                        return true;
                    }
                    promoted.commands().clusterFailover(false);
                    return false;
                });
    }

    /** Waits until all nodes agree on the topology: a change based on a stale one can lose a slot's data. */
    private Partitions awaitTopology() {
        await().atMost(LONG)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .until(() ->
                        nodesById.values().stream().map(this::roles).distinct().count() == 1);
        return topologyAt(first);
    }

    private List<String> roles(Redis observer) {
        Partitions topology = topologyAt(observer);
        return topology.stream()
                .map(node -> node.getNodeId() + " " + node.getSlaveOf() + " "
                        + LOCKS.stream()
                                .filter(lock -> node.hasSlot(slotOf(lock)))
                                .toList())
                .sorted()
                .toList();
    }

    private static Partitions topologyAt(Redis node) {
        return ClusterPartitionParser.parse(node.commands().clusterNodes());
    }

    private int slotOf(String lock) {
        return SlotHash.getSlot(first.keys.lock(lock));
    }
}
