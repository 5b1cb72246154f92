package io.distributedlock.sample.server;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A server that runs as a child process and exits with this JVM. */
final class ChildServer {

    /**
     * Stops the server when this JVM exits for any reason, which closes the pipe to {@code cat}. A Ctrl-C in the
     * terminal reaches only this JVM, which releases its locks before it stops the server.
     */
    private static final String TIED_TO_THIS_JVM = "trap '' INT; command -v setsid >/dev/null && set -- setsid \"$@\";"
            + " \"$@\" </dev/null & cat >/dev/null; kill $!; wait $!";

    private static final boolean WINDOWS = File.separatorChar == '\\';

    private final Process process;

    private ChildServer(Process process) {
        this.process = process;
    }

    /** Returns the path of an installed program. */
    static Optional<String> onThePath(String program) {
        String path = Optional.ofNullable(System.getenv("PATH")).orElse("");
        return Arrays.stream(path.split(File.pathSeparator))
                .map(directory -> Path.of(directory, WINDOWS ? program + ".exe" : program))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst();
    }

    /** Returns the first group of the pattern in the program's {@code --version} output. */
    static String version(String program, Pattern pattern) throws IOException {
        Process process = new ProcessBuilder(program, "--version").start();
        Matcher version = pattern.matcher(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        return version.find() ? version.group(1) : "of unknown version";
    }

    /** Returns when the server replies. */
    static ChildServer start(Path log, BooleanSupplier replies, List<String> program) throws IOException {
        List<String> command = new ArrayList<>(WINDOWS ? List.of() : List.of("sh", "-c", TIED_TO_THIS_JVM, "server"));
        command.addAll(program);
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        boolean isReady = Await.within(Duration.ofSeconds(20), () -> !process.isAlive() || replies.getAsBoolean());
        if (!isReady || !process.isAlive()) {
            throw new IOException("%s did not start; %s says why".formatted(program.getFirst(), log));
        }
        return new ChildServer(process);
    }

    void close() {
        try {
            process.getOutputStream().close();
            if (WINDOWS || !process.waitFor(10, TimeUnit.SECONDS)) {
                process.destroy();
            }
        } catch (IOException _) {
            process.destroy();
        } catch (InterruptedException _) {
            process.destroy();
            Thread.currentThread().interrupt();
        }
    }
}
