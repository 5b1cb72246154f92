package io.distributedlock.testserver;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A {@code redis-server} on a port of 127.0.0.1, with its data in a temporary directory. */
final class RedisServerProcess extends ServerProcess {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final Path binary;
    private final List<String> options;
    private final int port;

    /** The server's environment variables, in addition to the inherited ones. */
    private Map<String, String> environment = Map.of();

    /** @param options override the defaults, which keep no data */
    RedisServerProcess(Path binary, int port, List<String> options) throws IOException {
        super("redis-server");
        this.binary = binary;
        this.options = options;
        this.port = port;
    }

    int port() {
        return port;
    }

    void environment(Map<String, String> variables) {
        environment = variables;
    }

    /** Shuts the server down cleanly. */
    void stop() {
        running().destroy();
        awaitEnd();
    }

    @Override
    ProcessBuilder program() throws IOException {
        List<String> command = new ArrayList<>(List.of(binary.toString()));
        if (options.contains("--sentinel")) {
            // A Sentinel persists its state in its configuration file.
            command.add(Files.writeString(directory.path().resolve("sentinel.conf"), "")
                    .toString());
        }
        command.addAll(List.of(
                "--port",
                Integer.toString(port),
                "--bind",
                LOOPBACK.getHostAddress(),
                "--dir",
                directory.path().toString(),
                "--save",
                "",
                "--appendonly",
                "no"));
        command.addAll(options);
        ProcessBuilder program = new ProcessBuilder(command);
        program.environment().putAll(environment);
        return program;
    }

    /** {@code false} while it still loads its data. */
    @Override
    boolean isReady() {
        try {
            return run("PING").equals("+PONG");
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * Runs one command.
     *
     * @return the first line of the reply
     */
    String run(String command) throws IOException {
        return request(command, RedisServerProcess::line);
    }

    /**
     * Runs one command that returns a string.
     *
     * @return the string
     */
    String text(String command) throws IOException {
        return request(command, reply -> {
            byte[] text = reply.readNBytes(Integer.parseInt(line(reply).substring(1)));
            return new String(text, StandardCharsets.US_ASCII);
        });
    }

    private interface Reading {
        String from(InputStream reply) throws IOException;
    }

    private String request(String command, Reading reading) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(LOOPBACK, port), 1_000);
            socket.setSoTimeout(5_000);
            socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.US_ASCII));
            return reading.from(socket.getInputStream());
        }
    }

    private static String line(InputStream reply) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = reply.read(); next >= 0 && next != '\n'; next = reply.read()) {
            line.append((char) next);
        }
        return line.toString().stripTrailing();
    }
}
