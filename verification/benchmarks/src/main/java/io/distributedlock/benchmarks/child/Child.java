package io.distributedlock.benchmarks.child;

import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.Signal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The parent's handle to a JVM that runs {@link ChildMain}. */
public final class Child implements AutoCloseable {

    /** Netty loads a native transport; newer JDKs warn about that unless native access is enabled. */
    private static final List<String> OPTIONS = List.of("--enable-native-access=ALL-UNNAMED", "-Xmx1g");

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final ChildJvm jvm;

    /**
     * Starts the JVM, which sends its first reply once its clients are open.
     *
     * @param addresses store addresses by adapter name
     * @throws IOException if the JVM does not start
     */
    public Child(Map<String, String> addresses) throws IOException {
        List<String> arguments = new ArrayList<>();
        addresses.forEach((adapter, address) -> arguments.addAll(List.of(adapter, address)));
        jvm = ChildJvm.start(OPTIONS, ChildMain.class, arguments.toArray(String[]::new));
    }

    /** Sends a one-line command without waiting for the reply. */
    public void submit(String command) {
        jvm.say(command);
    }

    /**
     * Waits for the next reply.
     *
     * @throws IOException if the JVM has exited or the command failed
     */
    public String awaitReply() throws IOException {
        String line;
        try {
            line = jvm.awaitLine(output -> output.startsWith("=") || output.startsWith("!"), TIMEOUT);
        } catch (AssertionError e) {
            throw new IOException(e);
        }
        if (line.startsWith("!")) {
            throw new IOException("A child JVM reported an error: " + line.substring(1));
        }
        return line.substring(1);
    }

    /**
     * Sends a one-line command and returns the reply.
     *
     * @throws IOException if the JVM has exited or the command failed
     */
    public String request(String command) throws IOException {
        submit(command);
        return awaitReply();
    }

    /** Pauses, resumes or kills the JVM. */
    public void send(Signal signal) {
        jvm.send(signal);
    }

    @Override
    public void close() {
        jvm.close();
    }
}
