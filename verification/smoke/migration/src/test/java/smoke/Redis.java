package smoke;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A redis-server on a free port, with a password. */
final class Redis implements AutoCloseable {

    static final String PASSWORD = "p@ss#word";

    final int port = freePort();
    private final Process process;

    Redis(String configuration, String... arguments) throws IOException {
        Path directory = Files.createTempDirectory(Path.of("target"), "redis").toAbsolutePath();
        Path file = Files.writeString(
                directory.resolve("redis.conf"), "bind 127.0.0.1\nport %d\n%s\n".formatted(port, configuration));
        List<String> command = new ArrayList<>(List.of("redis-server", file.toString()));
        command.addAll(List.of(arguments));
        process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("server.log").toFile())
                .start();
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> {
            new Socket(InetAddress.getLoopbackAddress(), port).close();
            return true;
        });
    }

    static Redis server(String configuration) throws IOException {
        return new Redis("save \"\"\nrequirepass \"%s\"\n%s".formatted(PASSWORD, configuration));
    }

    static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String address() {
        return "redis://127.0.0.1:" + port;
    }

    String cli(String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("redis-cli", "-p", "" + port, "--no-auth-warning", "-a", PASSWORD));
        command.addAll(List.of(arguments));
        return new String(new ProcessBuilder(command).start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
