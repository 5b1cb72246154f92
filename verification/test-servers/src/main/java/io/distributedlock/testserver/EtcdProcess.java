package io.distributedlock.testserver;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A member of an etcd cluster on free ports of 127.0.0.1, with its data in a temporary directory. */
final class EtcdProcess extends ServerProcess {

    private final Path binary;
    private final String name;
    private final int port = ServerPorts.reserve();
    private final int peerPort = ServerPorts.reserve();
    private String cluster = "";

    private EtcdProcess(Path binary, String name) throws IOException {
        super("etcd");
        this.binary = binary;
        this.name = name;
    }

    /** Starts a new cluster. Returns when all of its members reply. */
    static List<EtcdProcess> startCluster(Path binary, int size) throws IOException {
        List<EtcdProcess> members = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            members.add(new EtcdProcess(binary, "member" + i));
        }
        String cluster = members.stream()
                .map(member -> member.name + "=" + member.peerUrl())
                .collect(Collectors.joining(","));
        for (EtcdProcess member : members) {
            member.cluster = cluster;
            member.launch();
        }
        members.forEach(EtcdProcess::awaitReady);
        return members;
    }

    int port() {
        return port;
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    boolean isLeader() throws IOException {
        URLConnection metrics = URI.create(url() + "/metrics").toURL().openConnection();
        metrics.setReadTimeout(30_000);
        try (InputStream text = metrics.getInputStream()) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8).contains("\netcd_server_is_leader 1");
        }
    }

    private String peerUrl() {
        return "http://127.0.0.1:" + peerPort;
    }

    @Override
    ProcessBuilder program() {
        return new ProcessBuilder(
                binary.toString(),
                "--name=" + name,
                "--data-dir=" + directory.path().resolve("data"),
                "--listen-client-urls=" + url(),
                "--advertise-client-urls=" + url(),
                "--listen-peer-urls=" + peerUrl(),
                "--initial-advertise-peer-urls=" + peerUrl(),
                "--initial-cluster=" + cluster);
    }

    /** {@code false} while the cluster has no leader. */
    @Override
    boolean isReady() {
        try {
            HttpURLConnection health = (HttpURLConnection)
                    URI.create(url() + "/health?exclude=NOSPACE").toURL().openConnection();
            health.setConnectTimeout(1_000);
            health.setReadTimeout(5_000);
            return health.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException _) {
            return false;
        }
    }
}
