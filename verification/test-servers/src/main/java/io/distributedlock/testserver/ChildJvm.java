package io.distributedlock.testserver;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A second JVM with the class path of this one, for tests with several processes. It can be paused and killed, and its
 * output read line by line. It is killed by {@link #close()}, or when this JVM exits.
 */
public final class ChildJvm implements AutoCloseable {

    /**
     * The JUnit resource lock of tests that start several JVMs. Together, they would starve each other and all other
     * tests.
     */
    public static final String SEVERAL = "several child JVMs";

    /** Options for a fast startup and a small footprint. */
    private static final List<String> SMALL = List.of(
            "-Xmx128m",
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote");

    /** The end-of-output marker. No line can contain it. */
    private static final String END = "\n";

    private final Process process;
    private final PrintStream input;
    private final LinkedBlockingQueue<String> unread = new LinkedBlockingQueue<>();
    private final List<String> all = new CopyOnWriteArrayList<>();
    private final Thread atExit;

    private ChildJvm(Process process) {
        this.process = process;
        this.input = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
        this.atExit = new Thread(process::destroyForcibly, "end-child-jvm-" + process.pid());
        Runtime.getRuntime().addShutdownHook(atExit);
        Thread reader = new Thread(this::read, "read-child-jvm-" + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    /**
     * Starts a JVM.
     *
     * @param main the class to run
     * @param arguments the arguments of its {@code main}
     * @return the running child; its stderr is merged into its output
     * @throws IOException if it cannot be started
     */
    public static ChildJvm start(Class<?> main, String... arguments) throws IOException {
        return start(SMALL, main, arguments);
    }

    /**
     * Starts a JVM with the given options, for example for benchmarks.
     *
     * @param options the JVM options
     * @param main the class to run
     * @param arguments the arguments of its {@code main}
     * @return the running child; its stderr is merged into its output
     * @throws IOException if it cannot be started
     */
    public static ChildJvm start(List<String> options, Class<?> main, String... arguments) throws IOException {
        return start(List.of(), options, classPath(), main, arguments);
    }

    /**
     * Starts a JVM that runs another version of the library, if the property {@code lock.released} names a folder with
     * its jars. Their classes shadow this build's, except for its test support. This build's auto-configuration is
     * left out, since Spring would load the classes that it registers.
     *
     * @param main the class to run
     * @param arguments the arguments of its {@code main}
     * @return the running child; its stderr is merged into its output
     * @throws IOException if it cannot be started
     */
    public static ChildJvm startReleased(Class<?> main, String... arguments) throws IOException {
        return start(List.of(), SMALL, releasedClassPath(), main, arguments);
    }

    private static String releasedClassPath() throws IOException {
        String folder = System.getProperty("lock.released", "");
        if (folder.isEmpty()) {
            return classPath();
        }
        try (Stream<Path> jars = Files.list(Path.of(folder))) {
            return Stream.concat(
                            jars.filter(jar -> jar.getFileName().toString().matches("lock-(?!test).*\\.jar"))
                                    .map(Path::toString),
                            Stream.of(classPath().split(File.pathSeparator))
                                    .filter(entry -> !entry.matches(
                                            ".*lock-spring-boot-autoconfigure.target.(classes|lock-.*)")))
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    /**
     * Starts a JVM that is pinned to the first core, like a container with a low CPU limit. Linux only.
     *
     * @param main the class to run
     * @param arguments the arguments of its {@code main}
     * @return the running child; its stderr is merged into its output
     * @throws IOException if it cannot be started
     */
    public static ChildJvm startOnOneProcessor(Class<?> main, String... arguments) throws IOException {
        return start(List.of("taskset", "-c", "0"), SMALL, classPath(), main, arguments);
    }

    private static ChildJvm start(
            List<String> launcher, List<String> options, String classPath, Class<?> main, String... arguments)
            throws IOException {
        List<String> command = new ArrayList<>(launcher);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Duser.language=en", "-Duser.country=US")); // as for the tests themselves
        command.addAll(options);
        command.addAll(List.of("-Dfile.encoding=UTF-8", "-cp", inFile(classPath), main.getName()));
        command.addAll(List.of(arguments));
        return new ChildJvm(
                new ProcessBuilder(command).redirectErrorStream(true).start());
    }

    /**
     * Reads lines until one matches, and skips the others.
     *
     * @param wanted matches the expected line
     * @param timeout how long to wait for it
     * @return the line
     * @throws AssertionError with all lines so far, if it does not come in time
     */
    public String awaitLine(Predicate<String> wanted, Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        try {
            while (true) {
                String line = unread.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (line == null) {
                    throw failure("did not print the expected line within " + timeout, timeoutUnlessFailed());
                }
                if (line.equals(END)) {
                    unread.add(END); // later calls must see the marker, too
                    throw failure("has ended without the expected line", null);
                }
                if (wanted.test(line)) {
                    return line;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("Interrupted while reading from the child JVM", e);
        }
    }

    /** A child that has printed a failed assertion did not merely time out, and its test must not be retried. */
    private @Nullable Throwable timeoutUnlessFailed() {
        return lines().stream().anyMatch(line -> line.contains("AssertionError")) ? null : new TimeoutException();
    }

    private AssertionError failure(String what, @Nullable Throwable cause) {
        return new AssertionError(
                "The child JVM " + what + ", but:" + System.lineSeparator() + String.join(System.lineSeparator(), all),
                cause);
    }

    /**
     * Writes a line to its standard input.
     *
     * @param line the text
     */
    public void say(String line) {
        input.println(line);
    }

    /**
     * Sends a signal to the child. {@link Signal#KILL} returns once the child has exited.
     *
     * @param signal the signal
     */
    public void send(Signal signal) {
        signal.send(process);
        if (signal == Signal.KILL) {
            end();
        }
    }

    /**
     * Returns the child's output so far, including lines that were already read.
     *
     * @return a copy
     */
    public List<String> lines() {
        return List.copyOf(all);
    }

    /**
     * Whether the child is running or paused.
     *
     * @return {@code false} once it has ended
     */
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Kills the child if it is still running. */
    @Override
    public void close() {
        end();
        Runtime.getRuntime().removeShutdownHook(atExit);
    }

    private void end() {
        process.destroyForcibly().onExit().orTimeout(10, TimeUnit.SECONDS).join();
    }

    private void read() {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            // The JVM announces options from the environment, such as JAVA_TOOL_OPTIONS.
            lines.lines()
                    .dropWhile(line -> line.matches("(NOTE: )?Picked up \\w+: .*"))
                    .forEach(line -> {
                        all.add(line);
                        unread.add(line);
                    });
        } catch (IOException | UncheckedIOException e) {
            // Thrown when the process is killed. If uncaught, it would fail another test that is waiting.
            all.add("The output ended with " + e);
        } finally {
            unread.add(END);
        }
    }

    /** Returns an argument file, because Windows limits a command to 32,767 characters. */
    private static String inFile(String classPath) throws IOException {
        Path file = Files.createTempFile("class-path", ".txt");
        file.toFile().deleteOnExit();
        Files.writeString(
                file,
                '"' + classPath.replace(File.separatorChar, '/') + '"',
                Charset.forName(System.getProperty("native.encoding")));
        return "@" + file;
    }

    /** Surefire may put the class path into the manifest of one jar; its property has the real one. */
    private static String classPath() {
        String real = System.getProperty("surefire.test.class.path", "");
        return real.isEmpty() ? System.getProperty("java.class.path", File.pathSeparator) : real;
    }
}
