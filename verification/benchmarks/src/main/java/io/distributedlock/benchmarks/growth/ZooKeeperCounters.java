package io.distributedlock.benchmarks.growth;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Received packets, nodes and the size of their paths and data, from {@code mntr}. */
final class ZooKeeperCounters implements Counters {

    private final int port;

    ZooKeeperCounters(String address) {
        port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    @Override
    public long requests() throws IOException {
        return Counters.sum(statistics(), "zk_packets_received\\s+");
    }

    @Override
    public Contents contents() throws IOException {
        String all = statistics();
        return new Contents(
                Counters.sum(all, "zk_znode_count\\s+"), "nodes", Counters.sum(all, "zk_approximate_data_size\\s+"));
    }

    private String statistics() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write("mntr".getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
