package io.distributedlock.testserver;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The programs that are installed on this machine. */
final class Programs {

    private Programs() {}

    /**
     * Whether {@code LOCK_TEST_HIDE_SERVERS=true} simulates a machine with only a JDK: no installed programs
     * or named servers.
     */
    static boolean areHidden() {
        return Boolean.parseBoolean(System.getenv("LOCK_TEST_HIDE_SERVERS"));
    }

    /** Returns the directories of the PATH, followed by others in which packages install programs. */
    static Stream<Path> directories(Stream<Path> packages) {
        return areHidden() ? Stream.empty() : Stream.concat(path(), packages);
    }

    /** Returns the directories of the PATH. */
    static Stream<Path> directories() {
        return directories(Stream.empty());
    }

    private static Stream<Path> path() {
        String path = Objects.requireNonNullElse(System.getenv("PATH"), "");
        return Stream.of(path.split(File.pathSeparator))
                .filter(directory -> !directory.isBlank())
                .map(Path::of);
    }

    /** Returns the first group of the pattern in the program's output, or all of the output. */
    static String version(Path program, Pattern pattern) throws IOException {
        String text = output(program.toString(), "--version");
        Matcher version = pattern.matcher(text);
        return version.find() ? version.group(1) : text;
    }

    static String output(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }
}
