package io.distributedlock.testreport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Runs in Maven's JVM before the other modules' tests, and prints the {@link Summary} when that JVM exits. A last
 * module could not do this: Maven skips it after a failure, and prints some forty lines of its own afterwards.
 */
public final class SummaryHook {

    private SummaryHook() {}

    /**
     * Starts a new journal and the {@link Progress} lines, and installs the hook.
     *
     * @param arguments the root of the project, the tag expression of the fast tests, and the two ways to skip tests
     * @throws IOException if the journal of the last build cannot be deleted
     * @throws URISyntaxException if the location of this class is not a path
     */
    public static void main(String[] arguments) throws IOException, URISyntaxException {
        Files.deleteIfExists(Path.of(arguments[0], Journal.FILE));
        Path classes = Path.of(SummaryHook.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        boolean allFastTests = arguments[1].startsWith("!") && System.getProperty("test") == null;
        long startMillis = ManagementFactory.getRuntimeMXBean().getStartTime();
        boolean skips = Boolean.parseBoolean(arguments[2]) || Boolean.parseBoolean(arguments[3]);
        if (allFastTests && !skips) {
            Progress.start(Path.of(arguments[0]), startMillis);
        }
        // A separate process, because Maven has closed this class loader by then.
        ProcessBuilder summary = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classes.toString(),
                        Summary.class.getName(),
                        arguments[0],
                        Long.toString(startMillis),
                        Boolean.toString(allFastTests),
                        skips ? "" : System.getProperty("test", ""))
                .inheritIO();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> run(summary, classes), "test-summary"));
    }

    private static void run(ProcessBuilder summary, Path classes) {
        try {
            if (Files.exists(classes) && summary.start().onExit().join().exitValue() == Summary.NO_TEST) {
                Runtime.getRuntime().halt(1); // Maven has already chosen its exit status
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
