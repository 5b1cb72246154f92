package io.distributedlock.sample.lab;

import io.distributedlock.sample.lab.instance.LabInstance;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** The JVM of one instance. It exits when this JVM does, because its command pipe is then closed. */
final class InstanceProcess {

    /** Pausing needs POSIX signals. */
    static final boolean CAN_BE_PAUSED = File.separatorChar == '/';

    /** Pauses the process, and resumes it when this JVM closes the pipe or exits. */
    private static final String PAUSE = "kill -STOP $0 && cat; kill -CONT $0";

    /** Finds the main class in the jar that {@code java -jar} runs. */
    private static final String JAR_LAUNCHER = "org.springframework.boot.loader.launch.PropertiesLauncher";

    private final Process process;
    private @Nullable Process pause;

    private InstanceProcess(Process process) {
        this.process = process;
    }

    /**
     * Starts the process.
     *
     * @param arguments the arguments of {@link LabInstance#main}
     * @param reports receives the values of each report
     * @param end runs after the last report, when the process has exited
     */
    static InstanceProcess start(List<String> arguments, Consumer<List<String>> reports, Runnable end) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx48m",
                "-Xss512k",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                // A killed JVM would leave its file behind.
                "-XX:-UsePerfData",
                "-Dh2.bindAddress=127.0.0.1",
                // Clients log each lost connection, and here those are intentional.
                "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                "-Dslf4j.internal.verbosity=WARN",
                "-cp",
                System.getProperty("java.class.path")));
        if (ClassUtils.isPresent(JAR_LAUNCHER, null)) {
            command.add("-Dloader.main=" + LabInstance.class.getName());
            command.add(JAR_LAUNCHER);
        } else {
            command.add(LabInstance.class.getName());
        }
        command.addAll(arguments);
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            Thread reader = new Thread(() -> read(process, reports, end), "laboratory-" + arguments.getFirst());
            reader.setDaemon(true);
            reader.start();
            return new InstanceProcess(process);
        } catch (IOException e) {
            throw new UncheckedIOException("The laboratory cannot start a JVM", e);
        }
    }

    private static void read(Process process, Consumer<List<String>> reports, Runnable end) {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                reports.accept(Arrays.asList(line.split("\t", -1)));
            }
        } catch (IOException _) {
            // The process was killed in the middle of a line.
        } finally {
            end.run();
        }
    }

    void send(List<String> command) {
        try {
            process.getOutputStream().write((String.join("\t", command) + "\n").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        } catch (IOException _) {
            // The process has exited, which the reader thread detects.
        }
    }

    void pause() {
        try {
            pause = new ProcessBuilder("sh", "-c", PAUSE, String.valueOf(process.pid())).start();
        } catch (IOException e) {
            throw new UncheckedIOException("The laboratory cannot pause an instance", e);
        }
    }

    void resume() {
        if (pause != null) {
            close(pause);
        }
    }

    /** Lets the process release its lock and exit. */
    void stop() {
        close(process);
        resume();
    }

    void kill() {
        process.destroyForcibly();
        resume();
    }

    /** Waits for the exit until this {@link System#nanoTime()} deadline, then kills the process. */
    void awaitEnd(long nanoTime) {
        try {
            if (!process.waitFor(nanoTime - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                kill();
            }
        } catch (InterruptedException _) {
            kill();
            Thread.currentThread().interrupt();
        }
    }

    private static void close(Process process) {
        try {
            process.getOutputStream().close();
        } catch (IOException _) {
            // The process has already exited.
        }
    }
}
