package io.distributedlock.benchmarks.report;

import io.distributedlock.benchmarks.measure.Statistics;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Renders the report as Markdown, with one table per scenario. */
final class Markdown {

    private Markdown() {}

    static String of(List<String> header, List<Section> sections) {
        StringBuilder text =
                new StringBuilder("# Results\n\nHow to read them: verification/benchmarks/README.md. \n\n");
        header.forEach(line -> text.append("- ").append(line).append('\n'));

        sections.forEach(section -> append(text, section));
        return text.toString();
    }

    private static void append(StringBuilder text, Section section) {
        SortedSet<Metric> metrics = new TreeSet<>();
        section.rows().forEach(row -> metrics.addAll(row.metrics().keySet()));
        List<String> columns = new ArrayList<>(List.of("adapter"));
        metrics.forEach(metric -> columns.add(metric.title()));
        columns.addAll(List.of("violations", "remark"));
        text.append("\n## ").append(section.scenario()).append("\n\n");
        text.append(section.description()).append("\n\n");
        line(text, columns);
        line(text, Collections.nCopies(columns.size(), "---"));
        section.rows().forEach(row -> line(text, cells(row, metrics)));
    }

    private static List<String> cells(Row row, SortedSet<Metric> metrics) {
        List<String> cells = new ArrayList<>(List.of(row.adapter()));
        metrics.forEach(metric -> cells.add(cell(metric, row)));
        cells.add(row.metrics().isEmpty() ? "" : Long.toString(row.violations()));

        cells.add(row.remark().replace('\n', ' ').replace("|", "\\|"));
        return cells;
    }

    /** The ratio is the main result, so it is shown with its range. */
    private static String cell(Metric metric, Row row) {
        Statistics measured = row.metrics().get(metric);
        if (measured == null) {
            return "";
        }
        String median = metric.format(measured.median());
        return metric == Metric.RATIO
                ? "%s (%s–%s)".formatted(median, metric.format(measured.min()), metric.format(measured.max()))
                : median;
    }

    private static void line(StringBuilder text, List<String> cells) {
        text.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }
}
