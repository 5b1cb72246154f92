package io.distributedlock.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ZKConfig;
import org.jspecify.annotations.Nullable;

/**
 * Limits the size of the transaction that closes the session, which lists all its ephemeral nodes. If that exceeds
 * {@code jute.maxbuffer}, servers can neither follow their leader nor restart (ZOOKEEPER-4306). Claims may use half of
 * the limit; the other half is for nodes that the application creates with the same client.
 */
final class SessionSize {

    /** Each path is written with its length and the ten digits that ZooKeeper appends. */
    private static final int PER_NODE = Integer.BYTES + 10;

    private final int maxBuffer =
            Integer.getInteger(ZKConfig.JUTE_MAXBUFFER, ZKClientConfig.CLIENT_MAX_PACKET_LENGTH_DEFAULT);

    private final String chroot;
    private final Set<String> nodes = new HashSet<>();
    private long session;
    private int bytes;

    /** @param chroot the prefix that the client adds to each path */
    SessionSize(String chroot) {
        this.chroot = chroot;
    }

    /**
     * Counts a node that is going to be created in this session.
     *
     * @param node the node's path without the sequence number
     * @return {@code null} if the node may be created, otherwise the error
     */
    synchronized @Nullable IOException add(long current, String node) {
        if (current != 0 && current != session) {
            session = current;
            nodes.clear();
            bytes = 0;
        }
        if (nodes.contains(node)) {
            return null;
        }
        if (bytes + sizeOf(node) > maxBuffer / 2) {
            return new IOException(
                    ("This instance holds or waits for %s locks, and ZooKeeper needs %s bytes to end such a session;"
                                    + " more than half of %s=%s could keep its servers from restarting."
                                    + " Use fewer locks at a time, or raise -D%s on all servers and clients")
                            .formatted(
                                    nodes.size(), bytes, ZKConfig.JUTE_MAXBUFFER, maxBuffer, ZKConfig.JUTE_MAXBUFFER));
        }
        nodes.add(node);
        bytes += sizeOf(node);
        return null;
    }

    synchronized void remove(String node) {
        if (nodes.remove(node)) {
            bytes -= sizeOf(node);
        }
    }

    private int sizeOf(String node) {
        return PER_NODE + (chroot + node).getBytes(UTF_8).length;
    }
}
