package io.distributedlock.model;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tlc2.TLC;

/** Runs each check in a separate JVM, because TLC keeps its state in static fields. */
final class Tlc {

    private static final Pattern BROKEN = Pattern.compile(
            "Error: (?:Invariant|Action property) (\\w+) is violated|Error: (Temporal properties) were");
    private static final Pattern STATES = Pattern.compile("(\\d+) distinct states found");

    private final Path models;
    private final Path workspace;
    private final long minutes;

    /** @param minutes the timeout of one check */
    Tlc(Path models, Path workspace, long minutes) {
        this.models = models;
        this.workspace = workspace;
        this.minutes = minutes;
    }

    /** @param verdict "holds", "breaks" and the property, or how the checker itself failed */
    record Result(String verdict, long states, long seconds, Path output) {}

    Result run(Check check) throws IOException, InterruptedException {
        Path directory = workspace.resolve(check.model() + "-" + Integer.toHexString(check.hashCode()));
        delete(directory);
        Files.createDirectories(directory);
        Files.copy(models.resolve(check.model() + ".tla"), directory.resolve(check.model() + ".tla"), REPLACE_EXISTING);
        Files.writeString(directory.resolve("check.cfg"), check.configuration());
        Path output = directory.resolve("output.txt");

        long start = System.nanoTime();
        Process process = new ProcessBuilder(command(check.model()))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        boolean done;
        try {
            done = process.waitFor(minutes, TimeUnit.MINUTES);
        } finally {
            process.destroyForcibly().waitFor();
        }
        long seconds = NANOSECONDS.toSeconds(System.nanoTime() - start);
        String log = Files.readString(output);
        delete(directory.resolve("states"));
        String verdict = done ? verdict(log, check) : "took longer than " + minutes + " minutes";
        return new Result(verdict, states(log), seconds, output);
    }

    private static List<String> command(String model) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx2g",
                "-XX:+UseParallelGC",
                "-cp",
                Path.of(TLC.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .getPath())
                        .toString(),
                TLC.class.getName(),
                "-workers",
                "2",
                "-deadlock", // a state without a successor is not an error: all clients have finished
                "-metadir",
                "states",
                "-config",
                "check.cfg",
                model);
    }

    private static String verdict(String log, Check check) {
        Matcher broken = BROKEN.matcher(log);
        if (broken.find()) {
            // TLC does not name the violated liveness property. A check that expects a violation lists only one.
            return "breaks " + (broken.group(1) != null ? broken.group(1) : nameOfTemporal(check));
        }
        return log.contains("No error has been found") ? "holds" : "gave no verdict";
    }

    private static String nameOfTemporal(Check check) {
        return check.breaks() != null ? check.breaks() : "a liveness property";
    }

    private static long states(String log) {
        long states = 0;
        for (Matcher found = STATES.matcher(log.replace(",", "")); found.find(); ) {
            states = Long.parseLong(found.group(1));
        }
        return states;
    }

    private static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
