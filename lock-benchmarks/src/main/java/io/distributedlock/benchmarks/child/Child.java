package io.distributedlock.benchmarks.child;

import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.Signal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A JVM that runs {@link ChildMain}, as its parent sees it. */
public final class Child implements AutoCloseable {

    /** Netty loads its transport; later JDKs warn of that. */
    private static final List<String> OPTIONS = List.of("--enable-native-access=ALL-UNNAMED", "-Xmx1g");

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final ChildJvm jvm;

    /**
     * Starts it. Its first {@link #answer()} comes when its clients are open.
     *
     * @param addresses of stores, by the names of the adapters that use them
     * @throws IOException if it does not start
     */
    public Child(Map<String, String> addresses) throws IOException {
        List<String> arguments = new ArrayList<>();
        addresses.forEach((adapter, address) -> arguments.addAll(List.of(adapter, address)));
        jvm = ChildJvm.start(OPTIONS, ChildMain.class, arguments.toArray(String[]::new));
    }

    /**
     * Asks, without waiting for the answer.
     *
     * @param words without line breaks
     */
    public void say(String words) {
        jvm.say(words);
    }

    /**
     * Waits for the next answer.
     *
     * @return the answer
     * @throws IOException if it has ended, or could not do what it was asked for
     */
    public String answer() throws IOException {
        String line;
        try {
            line = jvm.awaitLine(said -> said.startsWith("=") || said.startsWith("!"), TIMEOUT);
        } catch (AssertionError e) {
            throw new IOException(e);
        }
        if (line.startsWith("!")) {
            throw new IOException("A child JVM said: " + line.substring(1));
        }
        return line.substring(1);
    }

    /**
     * Asks and waits for the answer.
     *
     * @param words without line breaks
     * @return the answer
     * @throws IOException as {@link #answer()}
     */
    public String ask(String words) throws IOException {
        say(words);
        return answer();
    }

    /**
     * Pauses, resumes or kills it.
     *
     * @param signal which
     */
    public void send(Signal signal) {
        jvm.send(signal);
    }

    @Override
    public void close() {
        jvm.close();
    }
}
