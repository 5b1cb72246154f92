package io.distributedlock.benchmarks.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The results of a run. */
public final class Report {

    private final List<Section> sections = new ArrayList<>();

    /** Appends a scenario's result. */
    public void add(Section section) {
        sections.add(section);
    }

    /** Returns the number of safety violations in this run. */
    public long violations() {
        return sections.stream()
                .flatMap(section -> section.rows().stream())
                .mapToLong(Row::violations)
                .sum();
    }

    /**
     * Returns whether a scenario was aborted or one of our locks failed. A store that is not installed is no failure.
     */
    public boolean hasFailed() {
        return sections.stream().flatMap(section -> section.rows().stream()).anyMatch(Row::hasFailed);
    }

    /** Renders one scenario's section as Markdown. */
    public static String text(Section section) {
        return Markdown.of(List.of(), List.of(section)).replaceAll("(?s)^.*?\n## ", "## ");
    }

    /**
     * Writes {@code results.md}.
     *
     * @param directory the output directory, created if necessary
     * @param header the header lines, which describe the run
     * @throws IOException if the file cannot be written
     */
    public void write(Path directory, List<String> header) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("results.md"), Markdown.of(header, sections));
    }
}
