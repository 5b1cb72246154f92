package io.distributedlock.testserver;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Three MariaDB servers in a Galera cluster. Each accepts writes. */
public final class Galera implements AutoCloseable {

    private static final Path PROVIDER = Path.of("/usr/lib/galera/libgalera_smm.so");

    private final List<DatabaseProcess> nodes = new ArrayList<>();

    /**
     * Starts the cluster.
     *
     * @throws IOException if a server does not start
     * @throws SQLException if the first does not reply
     */
    public Galera() throws IOException, SQLException {
        List<String> reasons = new ArrayList<>();
        MariaDbBinary mariaDb =
                MariaDbBinary.onPath(reasons).orElseThrow(() -> Unavailable.because("MariaDB", reasons));
        if (!Files.exists(PROVIDER)) {
            throw Unavailable.because("Galera", List.of("there is no " + PROVIDER));
        }
        String peer = "";
        for (int i = 0; i < 3; i++) {
            DatabaseProcess node = mariaDb.initialize();
            nodes.add(node);
            if (i > 0) {
                // All nodes are new and equal, so this one can claim the state of the first, and needs no transfer.
                Path state = Files.writeString(
                        node.data().resolve("grastate.dat"),
                        "version: 2.1\nuuid: %s\nseqno: %s\nsafe_to_bootstrap: 0\n"
                                .formatted(status(0, "cluster_state_uuid"), status(0, "last_committed")));
                Files.setOwner(state, Files.getOwner(node.data()));
            }
            String address = "127.0.0.1:" + ServerPorts.reserve();
            mariaDb.start(
                    node,
                    "--binlog-format=ROW",
                    "--innodb-autoinc-lock-mode=2",
                    "--wsrep-on=ON",
                    "--wsrep-provider=" + PROVIDER,
                    "--wsrep-sst-method=skip",
                    "--wsrep-sst-receive-address=127.0.0.1",
                    "--wsrep-cluster-address=gcomm://" + peer,
                    "--wsrep-node-address=" + address,
                    "--wsrep-provider-options=gmcast.listen_addr=tcp://%s;ist.recv_addr=127.0.0.1:%s;ist.recv_bind=127.0.0.1;gcache.size=16M"
                            .formatted(address, ServerPorts.reserve()));
            int started = i;
            await("Galera node " + i + " has joined")
                    .atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> status(started, "local_state_comment").equals("Synced"));
            peer = address;
        }
    }

    private String status(int node, String name) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url(node));
                Statement statement = connection.createStatement();
                ResultSet status = statement.executeQuery("show status like 'wsrep_" + name + "'")) {
            return status.next() ? status.getString(2) : "";
        }
    }

    /** Returns the JDBC URL of one node, counted from 0. */
    public String url(int node) {
        return "jdbc:mariadb://%s/test?user=root".formatted(nodes.get(node).address());
    }

    /** Returns the port of a node. */
    public int port(int node) {
        return Integer.parseInt(nodes.get(node).port());
    }

    /** Sends a signal to a node. */
    public void send(Signal signal, int node) {
        nodes.get(node).send(signal);
    }

    @Override
    public void close() throws IOException {
        for (DatabaseProcess node : nodes) {
            node.close();
        }
    }
}
