package io.distributedlock.testserver;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingCluster;
import org.apache.curator.test.TestingZooKeeperServer;
import org.apache.zookeeper.util.ServiceUtils;

/** Describes ZooKeeper servers for curator-test. */
public final class ZooKeeperInstances {

    static {
        neverEndTheJvm();
    }

    private ZooKeeperInstances() {}

    /**
     * A server that fails, for example to bind its port, would end the JVM with all other tests. Curator's default
     * launcher restores that behaviour at each start, so its other one is chosen.
     */
    private static void neverEndTheJvm() {
        ServiceUtils.setSystemExitProcedure(code -> {
            throw new IllegalStateException("ZooKeeper has failed with exit code " + code);
        });
        try {
            Field usesDefault = TestingZooKeeperServer.class.getDeclaredField("hasZooKeeperServerEmbedded");
            usesDefault.setAccessible(true);
            usesDefault.setBoolean(null, false);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("This version of curator-test chooses its launcher differently", e);
        }
    }

    /**
     * Describes a server on reserved loopback ports.
     *
     * @param configuration further entries of {@code zoo.cfg}
     * @return a server with a new data directory and ID
     * @throws IOException if no port is free
     */
    public static InstanceSpec create(Map<String, Object> configuration) throws IOException {
        Map<String, Object> properties = new HashMap<>(configuration);
        properties.put("clientPortAddress", "127.0.0.1");
        properties.put("maxClientCnxns", "0"); // all clients have this address, and the default allows 60
        properties.put("admin.enableServer", "false");
        properties.put("4lw.commands.whitelist", "*");
        int clientPort = ServerPorts.reserve();
        int electionPort = ServerPorts.reserve();
        int quorumPort = ServerPorts.reserve();
        InstanceSpec server =
                new InstanceSpec(null, clientPort, electionPort, quorumPort, true, -1, -1, -1, properties, "127.0.0.1");
        awaitClosedPorts(server);
        return server;
    }

    /**
     * Starts a member of an ensemble again.
     *
     * @param ensemble the running ensemble
     * @param member a member that was killed
     * @throws Exception if it does not start
     */
    public static void restart(TestingCluster ensemble, InstanceSpec member) throws Exception {
        awaitClosedPorts(member);
        ensemble.restartServer(member);
    }

    static void awaitClosedPorts(InstanceSpec server) {
        ServerPorts.awaitClosed(server.getPort());
        ServerPorts.awaitClosed(server.getElectionPort());
        ServerPorts.awaitClosed(server.getQuorumPort());
    }
}
