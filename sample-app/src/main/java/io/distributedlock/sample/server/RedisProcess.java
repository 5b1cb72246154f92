package io.distributedlock.sample.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import redis.embedded.core.ExecutableProvider;

/** A Redis server: the one on the PATH, otherwise the binary of embedded-redis. */
final class RedisProcess implements StoreServer {

    private static final Pattern VERSION = Pattern.compile("v=(\\S+)");

    private @Nullable ChildServer server;

    @Override
    public String start(Path directory, int port) throws IOException {
        Optional<String> installed = ChildServer.onThePath("redis-server");
        String executable = installed.isPresent() ? installed.get() : unpacked(directory);
        server = ChildServer.start(
                directory.resolve("redis.log"),
                () -> repliesToPing(port),
                List.of(
                        executable,
                        "--port",
                        String.valueOf(port),
                        "--bind",
                        "127.0.0.1",
                        "--dir",
                        directory.toString(),
                        "--appendonly",
                        "yes",
                        "--save",
                        ""));
        return "Redis %s (%s)".formatted(ChildServer.version(executable, VERSION), installed.orElse("embedded"));
    }

    private static String unpacked(Path directory) throws IOException {
        return ExecutableProvider.newJarResourceProvider(directory.toFile())
                .get()
                .getAbsolutePath();
    }

    private static boolean repliesToPing(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(1000);
            socket.getOutputStream().write("PING\r\n".getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().read() == '+';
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
