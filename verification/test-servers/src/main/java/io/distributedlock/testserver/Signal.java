package io.distributedlock.testserver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.OS;

/** A POSIX signal. */
public enum Signal {

    /** Pauses the process, which does not notice. */
    STOP,

    /** Resumes the process after {@link #STOP}. */
    CONT,

    /** Shuts the process down gracefully, like Ctrl-C. */
    INT,

    /**
     * Shuts the process down gracefully, as a service manager does. Unlike {@link #INT}, it also reaches background
     * processes.
     */
    TERM,

    /** Kills the process. */
    KILL;

    private static final Duration PAUSE_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Sends this signal. On Linux, {@link #STOP} waits until all threads are paused, which takes a moment on other
     * cores.
     *
     * @param process a process that the test has started
     * @throws IllegalStateException if the system has no such signal, or no such process
     */
    public void send(Process process) {
        send(process.toHandle());
    }

    void send(ProcessHandle process) {
        if (OS.WINDOWS.isCurrentOs()) { // Git for Windows has a kill, but with process IDs of its own
            throw Unavailable.because("kill", List.of("Windows has no signals"));
        }
        ProcessBuilder command = new ProcessBuilder("kill", "-" + name(), Long.toString(process.pid()))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        command.environment().put("LC_ALL", "C"); // in a Turkish locale, kill does not know KILL and INT
        try {
            Process kill = command.start();
            if (!kill.waitFor(10, TimeUnit.SECONDS) || kill.exitValue() != 0) {
                throw new IllegalStateException("kill -" + name() + " " + process.pid() + " failed");
            }
            if (this == STOP) {
                awaitPause(process);
            }
        } catch (IOException e) {
            throw Unavailable.because("kill", List.of("signals cannot be sent: " + e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while sending a signal", e);
        }
    }

    private static void awaitPause(ProcessHandle process) {
        Path threads = Path.of("/proc", Long.toString(process.pid()), "task");
        long end = System.nanoTime() + PAUSE_TIMEOUT.toNanos();
        while (Files.isDirectory(threads) && !arePaused(threads)) {
            if (System.nanoTime() - end > 0) {
                throw new IllegalStateException(
                        "Process " + process.pid() + " was not paused within " + PAUSE_TIMEOUT, new TimeoutException());
            }
            Thread.onSpinWait();
        }
    }

    /** The state follows the thread's name, which is in parentheses and may itself contain parentheses. */
    private static boolean arePaused(Path threads) {
        try (Stream<Path> all = Files.list(threads)) {
            for (Path thread : all.toList()) {
                String status = Files.readString(thread.resolve("stat"));
                if (!status.startsWith(") T", status.lastIndexOf(')'))) {
                    return false;
                }
            }
            return true;
        } catch (IOException | UncheckedIOException _) { // thread ended
            return false;
        }
    }
}
