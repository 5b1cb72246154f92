package io.distributedlock.testserver;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.curator.test.InstanceSpec;

/** Describes the members of a {@link ZooKeeperCluster}. */
public final class ZooKeeperInstances {

    private ZooKeeperInstances() {}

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
        int clientPort = ServerPorts.reserve();
        int electionPort = ServerPorts.reserve();
        int quorumPort = ServerPorts.reserve();
        return new InstanceSpec(null, clientPort, electionPort, quorumPort, true, -1, -1, -1, properties, "127.0.0.1");
    }
}
