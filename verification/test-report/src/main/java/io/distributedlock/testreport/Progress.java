package io.distributedlock.testreport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;

/** Shows that a build is making progress: Maven prints nothing while it compiles or tests a module. */
final class Progress {

    private static final Duration INTERVAL = Duration.ofSeconds(15);

    private Progress() {}

    /** Prints a line at each interval, until this JVM exits. */
    static void start(Path root, long startMillis) {
        line(root, startMillis); // loads the classes now, because Maven is about to close their loader
        Thread printer = new Thread(() -> print(root, startMillis), "test-progress");
        printer.setDaemon(true);
        printer.start();
    }

    @SuppressWarnings("SystemOut") // progress is console output
    private static void print(Path root, long startMillis) {
        try {
            while (true) {
                Thread.sleep(INTERVAL.toMillis());
                System.out.println(line(root, startMillis));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    static String line(Path root, long startMillis) {
        Duration elapsed = Duration.ofMillis(System.currentTimeMillis() - startMillis);
        String time = String.format(Locale.ROOT, "Running for %d:%02d", elapsed.toMinutes(), elapsed.toSecondsPart());
        try {
            return time + ". Finished test classes: "
                    + SurefireReports.files(root, startMillis).size();
        } catch (IOException | UncheckedIOException _) { // deleted concurrently
            return time;
        }
    }
}
