package io.distributedlock.benchmarks.growth;

import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.report.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Prints each row and saves the table as soon as the row is measured. */
final class Table {

    private final Path file;
    private final Consumer<String> console;
    private final List<String> lines = new ArrayList<>(List.of("## How cost grows", "", Line.HEADER));
    private final List<Row> summary = new ArrayList<>();

    Table(Path file, Consumer<String> console) throws IOException {
        this.file = file;
        this.console = console;
        Files.createDirectories(file.toAbsolutePath().getParent());
        lines.forEach(console);
    }

    void add(Store store, Line line) throws IOException {
        String markdown = line.markdown(store);
        console.accept(markdown);
        lines.add(markdown);
        Files.write(file, lines);
        if (line.failed() || line.violations() > 0) {
            String remark = line.load() + ": " + line.result();
            summary.add(new Row("ours-" + GrowthOptions.word(store), Map.of(), line.violations(), remark));
        }
    }

    /** The rows that fail the run. */
    List<Row> summary() {
        return List.copyOf(summary);
    }
}
