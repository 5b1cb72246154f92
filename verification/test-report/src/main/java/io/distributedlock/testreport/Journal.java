package io.distributedlock.testreport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * A file to which all test JVMs of one build append what they did. Each line has four tab-separated fields: event,
 * module, subject and detail. The summary and {@code .ci/run} read it.
 */
public final class Journal {

    /** Relative to the root of the project. */
    static final String FILE = "target/test-journal.tsv";

    /** The type of a journal line. */
    public enum Event {
        /** The subject is a test. */
        PASSED,
        /** The subject is a test or class, the detail is the reason. */
        SKIPPED,
        /** The subject is a test or class that runs again, the detail is its earlier failure. */
        RETRIED,
        /** The subject is a test or class, the detail is its failure. */
        FAILED,
        /** The subject is a test or class that passed a permitted retry. */
        RECOVERED,
        /** The subject describes a server that tests used. */
        SERVER,
        /** The subject names a server that could not be found, the detail lists the sources that were tried. */
        MISSING
    }

    record Entry(Event event, String module, String subject, String detail) {}

    private Journal() {}

    /** Appends a line. Does nothing outside a Maven build. */
    public static void append(Event event, String subject, String detail) {
        String root = System.getProperty("journal.root");
        if (root != null) {
            append(Path.of(root), new Entry(event, System.getProperty("journal.module", ""), subject, detail));
        }
    }

    static synchronized void append(Path root, Entry entry) {
        String line = String.join(
                "\t", entry.event().name(), entry.module(), oneLine(entry.subject()), oneLine(entry.detail()));
        Path file = root.resolve(FILE);
        try {
            Files.createDirectories(file.getParent());
            Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<Entry> read(Path root) throws IOException {
        Path file = root.resolve(FILE);
        if (!Files.exists(file)) {
            return List.of();
        }
        return Files.readAllLines(file).stream()
                .map(line -> line.split("\t", -1))
                // Not every file system appends atomically, so concurrent JVMs can leave a part of a line.
                .filter(field -> field.length == 4
                        && Stream.of(Event.values())
                                .anyMatch(event -> event.name().equals(field[0])))
                .map(field -> new Entry(Event.valueOf(field[0]), field[1], field[2], field[3]))
                .toList();
    }

    /** Printable ASCII only, because test messages can even contain broken surrogate pairs. */
    static String oneLine(String text) {
        String line = text.replaceAll("[^!-~]+", " ").strip();
        return line.length() > 300 ? line.substring(0, 300) + "..." : line;
    }
}
