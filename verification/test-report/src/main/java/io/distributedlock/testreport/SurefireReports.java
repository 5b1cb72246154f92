package io.distributedlock.testreport;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** Reads the results of a build from Surefire's reports, which exist even for modules that write no journal. */
final class SurefireReports {

    /** Matches a cause up to its first frame. Causes of suppressed exceptions are tab-indented and do not match. */
    private static final Pattern CAUSE = Pattern.compile("(?ms)^ *Caused by: (.*?)(?=^ *\\t|^ *Caused by: |\\z)");

    private final List<Failure> failures = new ArrayList<>();
    private final List<Skip> skips = new ArrayList<>();
    private int tests;

    private SurefireReports() {}

    /**
     * One failed test.
     *
     * @param reports the directory with its stack trace and log
     */
    record Failure(String test, String message, Optional<String> rootCause, Path reports) {}

    /** One skipped test, with the name of its module's directory. */
    record Skip(String module, String reason) {}

    static SurefireReports since(Path root, long startMillis) throws IOException {
        SurefireReports results = new SurefireReports();
        for (Path report : files(root, startMillis)) {
            results.add(parse(report), root.relativize(report.getParent()));
        }
        return results;
    }

    /** Returns the reports of the test classes that have finished since the start. */
    static List<Path> files(Path root, long startMillis) throws IOException {
        // Modules are at most two directories deep.
        try (Stream<Path> reports = Files.find(
                root,
                5,
                (file, attributes) -> file.toString().matches(".*surefire-reports.TEST-.*\\.xml")
                        && attributes.lastModifiedTime().toMillis() >= startMillis)) {
            return reports.sorted().toList();
        }
    }

    List<Skip> skips() {
        return skips;
    }

    List<Failure> failures() {
        return failures;
    }

    /** Adds a failure that Surefire took for a flaky test. */
    void addUnreported(Journal.Entry failure) {
        tests++;
        failures.add(new Failure(
                failure.subject(), failure.detail(), Optional.empty(), Path.of("target", "surefire-reports")));
    }

    /** Returns empty if no test ran. */
    Optional<String> totals() {
        int passed = tests - skips.size() - failures.size();
        String totals = "Tests: " + passed + " passed, " + failures.size() + " failed, " + skips.size() + " skipped";
        return tests == 0 ? Optional.empty() : Optional.of(totals);
    }

    private void add(Document report, Path directory) {
        tests += report.getElementsByTagName("testcase").getLength();
        addSkips(report.getElementsByTagName("skipped"), directory);
        addFailures(report.getElementsByTagName("failure"), directory);
        addFailures(report.getElementsByTagName("error"), directory);
    }

    /** A disabled test has its reason as the message, and an aborted one at the top of a stack trace. */
    private void addSkips(NodeList found, Path directory) {
        String module = directory.getName(directory.getNameCount() - 3).toString();
        for (int i = 0; i < found.getLength(); i++) {
            Element skip = (Element) found.item(i);
            String reason = skip.hasAttribute("message")
                    ? skip.getAttribute("message").replaceFirst(".* ==> ", "")
                    : skip.getTextContent().strip().replaceFirst("(?s)^\\S+Exception:?(.*?)(\\R\\s*at .*)?$", "$1");
            skips.add(new Skip(module, Journal.oneLine(reason)));
        }
    }

    private void addFailures(NodeList found, Path directory) {
        for (int i = 0; i < found.getLength(); i++) {
            Element failure = (Element) found.item(i);
            Element test = (Element) failure.getParentNode();
            String className = test.getAttribute("classname").replaceFirst("^io\\.distributedlock\\.([a-z]+\\.)*", "");
            String message =
                    failure.hasAttribute("message") ? failure.getAttribute("message") : failure.getAttribute("type");
            failures.add(new Failure(
                    className + "." + test.getAttribute("name"),
                    Journal.oneLine(message),
                    rootCause(failure.getTextContent()),
                    directory));
        }
    }

    /** Also searches a message that contains a stack trace, such as that of a context that failed to start. */
    private static Optional<String> rootCause(String stackTrace) {
        return CAUSE.matcher(stackTrace)
                .results()
                .reduce((_, later) -> later)
                .map(cause -> Journal.oneLine(cause.group(1)));
    }

    private static Document parse(Path report) throws IOException {
        try {
            return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(report.toFile());
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("Could not read " + report, e);
        }
    }
}
