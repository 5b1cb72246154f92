package io.distributedlock.testserver;

import static org.awaitility.Awaitility.await;

import io.distributedlock.testreport.ServerStartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A server with its data and log in a temporary directory. It is stopped when this JVM exits, if not before. */
abstract class ServerProcess {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    final ServerDirectory directory;

    private final String name;
    private final Thread atExit = new Thread(this::end, "end-server");
    private volatile @Nullable Process process;

    /** Whether the test itself has ended the current process. */
    private volatile boolean isEndExpected;

    ServerProcess(String name) throws IOException {
        this.name = name;
        this.directory = ServerDirectory.create(name + "-");
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /** Returns the command that starts the server. */
    abstract ProcessBuilder program() throws IOException;

    /** Whether the server accepts requests. */
    abstract boolean isReady() throws IOException;

    /** Tells the server to exit. */
    void end(Process running) {
        running.destroyForcibly();
    }

    /** Starts the server with its existing data, unless it is running. Returns when it is ready. */
    final void start() {
        if (process == null || !process.isAlive()) {
            launch();
            awaitReady();
        }
    }

    final void launch() {
        keepLogIfDied();
        isEndExpected = false;
        process = whenExecutable(name, () -> logging(program()).start());
    }

    /**
     * Launching a freshly unpacked binary can fail with "text file busy": a process that another test forked meanwhile
     * inherited the open file, and keeps it until it execs. JDK 17 reports that as "error=26", and JDK 27 as
     * "error: 26".
     */
    static <T> T whenExecutable(String name, Callable<T> launch) {
        return await("start of " + name)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsMatching(
                        error -> String.valueOf(error.getMessage()).matches("(?s).*error(=|: )26\\b.*"))
                .until(launch, Objects::nonNull);
    }

    final ProcessBuilder logging(ProcessBuilder program) {
        return program.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
    }

    final void awaitReady() {
        await("start of " + name + ", see " + log())
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(START_TIMEOUT)
                .until(() -> {
                    if (!running().isAlive()) {
                        throw new ServerStartException(
                                name + " exited during startup: " + Files.readString(log()), null);
                    }
                    return isReady();
                });
    }

    final void send(Signal signal) {
        signal.send(running());
        if (signal == Signal.KILL) {
            awaitEnd();
        }
    }

    final void awaitEnd() {
        isEndExpected = true;
        running().onExit().orTimeout(20, TimeUnit.SECONDS).join();
    }

    final Process running() {
        return Objects.requireNonNull(process, name + " was not started");
    }

    final Path log() {
        return directory.path().resolve("server.log");
    }

    final void close() throws IOException {
        keepLogIfDied();
        end();
        Runtime.getRuntime().removeShutdownHook(atExit);
        directory.delete();
    }

    /**
     * The directory is deleted with the server, so the log of one that has ended by itself is copied into the test
     * reports.
     */
    @SuppressWarnings("SystemOut") // the test's output is part of its report
    private void keepLogIfDied() {
        Process last = process;
        if (last == null || last.isAlive() || isEndExpected) {
            return;
        }
        try {
            Path reports = Files.createDirectories(Path.of("target", "surefire-reports"));
            Path kept = reports.resolve(directory.path().getFileName() + ".log");
            Files.copy(log(), kept, StandardCopyOption.REPLACE_EXISTING);
            System.err.printf(
                    "%s has ended with exit code %d. Its log is in %s%n",
                    name, last.exitValue(), kept.toAbsolutePath());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void end() {
        if (process != null && process.isAlive()) {
            end(running());
            awaitEnd();
        }
    }
}
