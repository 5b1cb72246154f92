package io.distributedlock.sample.server;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Runs the etcd on the PATH as a single-member cluster. */
final class EtcdProcess implements StoreServer {

    private static final Pattern VERSION = Pattern.compile("Version: (\\S+)");

    private @Nullable ChildServer server;

    @Override
    public String start(Path directory, int port) throws IOException {
        String executable = ChildServer.onThePath("etcd")
                .orElseThrow(
                        () -> new IOException("There is no etcd on the PATH. Install it, or set lock.etcd.endpoints"));
        String clients = "http://127.0.0.1:" + port;
        String peers = "http://127.0.0.1:" + anyFreePort();
        server = ChildServer.start(
                directory.resolve("etcd.log"),
                () -> isHealthy(clients),
                List.of(
                        executable,
                        "--data-dir=" + directory.resolve("data"),
                        "--listen-client-urls=" + clients,
                        "--advertise-client-urls=" + clients,
                        "--listen-peer-urls=" + peers,
                        "--initial-advertise-peer-urls=" + peers,
                        "--initial-cluster=default=" + peers,
                        "--auto-compaction-retention=1"));
        return "etcd %s (%s)".formatted(ChildServer.version(executable, VERSION), executable);
    }

    private static int anyFreePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static boolean isHealthy(String url) {
        try {
            HttpURLConnection health =
                    (HttpURLConnection) URI.create(url + "/health").toURL().openConnection();
            health.setConnectTimeout(1000);
            health.setReadTimeout(5000);
            return health.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        if (server != null) {
            server.close();
        }
    }
}
