package io.distributedlock.testreport;

import io.distributedlock.testreport.Journal.Entry;
import io.distributedlock.testreport.Journal.Event;
import io.distributedlock.testreport.SurefireReports.Failure;
import io.distributedlock.testreport.SurefireReports.Skip;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The last lines of a build: the tests that failed or, if there are none, what was retried, skipped or not tested. */
final class Summary {

    /** With up to three lines each, they fit on one screen. */
    private static final int FAILURES_SHOWN = 5;

    private static final int COLUMNS = 120;

    /** The exit status if {@code -Dtest} has selected no test in any module. */
    static final int NO_TEST = 3;

    private Summary() {}

    /**
     * @param arguments the root of the project, when the build started (epoch ms), whether it ran all fast tests, and
     *     the value of {@code -Dtest} or an empty string
     */
    @SuppressWarnings("SystemOut") // the summary is console output
    public static void main(String[] arguments) throws IOException {
        List<String> lines =
                lines(Path.of(arguments[0]), Long.parseLong(arguments[1]), Boolean.parseBoolean(arguments[2]));
        lines.forEach(System.out::println);
        if (lines.isEmpty() && !arguments[3].isEmpty()) { // not even a skipped class
            System.out.println("FAILED: no test has run for -Dtest=" + arguments[3]
                    + ". Check its name, module and tags. A Kotlin test needs -Pintegrations.");
            System.exit(NO_TEST);
        }
    }

    static List<String> lines(Path root, long startMillis, boolean allFastTests) throws IOException {
        SurefireReports results = SurefireReports.since(root, startMillis);
        List<Entry> journal = Journal.read(root);
        if (results.failures().isEmpty()) {
            FailureCheck.unrecovered(journal).forEach(results::addUnreported);
        }
        List<String> lines = results.failures().isEmpty()
                ? gaps(results.skips(), journal, allFastTests).stream()
                        .flatMap(Summary::wrap)
                        .toList()
                : describe(results.failures()); // not wrapped, because a message may contain a command to copy
        return Stream.concat(lines.stream(), results.totals().stream()).toList();
    }

    /** Breaks a line at spaces. A longer word, such as a path, stays whole. */
    private static Stream<String> wrap(String line) {
        int end = line.lastIndexOf(' ', COLUMNS);
        if (line.length() <= COLUMNS || end < 0 || line.substring(0, end).isBlank()) {
            return Stream.of(line);
        }
        return Stream.concat(Stream.of(line.substring(0, end)), wrap("     " + line.substring(end)));
    }

    private static List<String> describe(List<Failure> failures) {
        List<String> lines = new ArrayList<>(List.of("", "Failed:"));
        for (Failure failure : failures.subList(0, Math.min(failures.size(), FAILURES_SHOWN))) {
            lines.add("  " + failure.test() + " (stack trace and log in " + failure.reports() + ")");
            lines.add("    " + failure.message());
            failure.rootCause().ifPresent(cause -> lines.add("    Root cause: " + cause));
        }
        return lines;
    }

    private static List<String> gaps(List<Skip> skips, List<Entry> journal, boolean allFastTests) {
        List<String> lines = new ArrayList<>();
        of(Event.RETRIED, journal)
                .forEach(entry -> lines.add("Retried: " + entry.subject() + " after " + entry.detail()));
        of(Event.MISSING, journal)
                .map(entry -> "Missing: " + entry.subject() + " (" + entry.detail() + ")")
                .distinct()
                .forEach(lines::add);
        lines.addAll(counted("Skipped tests:", skips.stream()));
        // Surefire does not report a class that is aborted before its first test, as for a missing server.
        lines.addAll(counted(
                "Skipped classes, whose tests are not counted:",
                of(Event.SKIPPED, journal)
                        .filter(entry -> !entry.subject().contains("."))
                        .map(entry -> new Skip(entry.module(), entry.detail()))));
        if (allFastTests) {
            lines.addAll(StoreCoverage.table(journal));
        }
        return lines;
    }

    private static List<String> counted(String heading, Stream<Skip> skips) {
        Map<String, Long> counts =
                skips.collect(Collectors.groupingBy(Summary::describe, TreeMap::new, Collectors.counting()));
        List<String> lines = new ArrayList<>(counts.isEmpty() ? List.of() : List.of("", heading));
        counts.forEach((reason, count) -> lines.add(String.format(Locale.ROOT, "%4d  %s", count, reason)));
        return lines;
    }

    private static String describe(Skip skip) {
        return StoreCoverage.storeOf(skip.module()) + ": " + skip.reason().replaceFirst("^Assumption failed: ", "");
    }

    private static Stream<Entry> of(Event event, List<Entry> journal) {
        return journal.stream().filter(entry -> entry.event() == event);
    }
}
