package io.distributedlock.testreport;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.testreport.Journal.Entry;
import io.distributedlock.testreport.Journal.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SummaryTests {

    @TempDir
    private Path root;

    @Test
    void saysForEachStoreOfTheBuildWhatWasNotTested() throws IOException {
        Journal.append(root, new Entry(Event.SERVER, "lock-redis", "Redis 6.2 embedded at 127.0.0.1:1", ""));
        Journal.append(root, new Entry(Event.SERVER, "lock-redis", "Redis 6.2 embedded at 127.0.0.1:2", ""));
        Journal.append(root, new Entry(Event.PASSED, "lock-etcd", "LockKeysTests.encodes", ""));

        assertThat(Summary.lines(root, 0, true))
                .satisfiesExactly(
                        line -> assertThat(line).isEmpty(),
                        line -> assertThat(line).matches("Store +Tested on +Not tested"),
                        line -> assertThat(line).matches("Redis +Redis 6.2 embedded +the engine's contract.*quorum"),
                        line -> assertThat(line).matches("etcd +no server +the contract.*"),
                        line -> assertThat(line).startsWith("To test the rest"),
                        line -> assertThat(line).startsWith("  ./mvnw verify"));
    }

    @Test
    void listsRetriesMissingServersAndSkippedClasses() throws IOException {
        Journal.append(root, new Entry(Event.RETRIED, "lock-etcd", "ATests.a", "Timeout\tafter\n5 s"));
        Journal.append(root, new Entry(Event.MISSING, "lock-jdbc", "MySQL", "no mysqld on PATH"));
        Files.writeString(root.resolve(Journal.FILE), "\nSSED\tlock-jdbc\tPartOfALine\t\n", StandardOpenOption.APPEND);
        Journal.append(root, new Entry(Event.SKIPPED, "lock-jdbc", "ATests", "No MySQL"));
        Journal.append(root, new Entry(Event.SKIPPED, "lock-jdbc", "BTests$OnMySql", "No MySQL"));
        Journal.append(root, new Entry(Event.SKIPPED, "lock-jdbc", "CTests.inSurefiresReport", "No MySQL"));

        assertThat(Summary.lines(root, 0, false))
                .containsExactly(
                        "Retried: ATests.a after Timeout after 5 s",
                        "Missing: MySQL (no mysqld on PATH)",
                        "",
                        "Skipped classes, whose tests are not counted:",
                        "   2  SQL: No MySQL");
    }

    @Test
    void givesTheStoreAndReasonOfEachSkippedTest() throws IOException {
        Path reports = Files.createDirectories(root.resolve("lock-backends/etcd/target/surefire-reports"));
        Files.writeString(reports.resolve("TEST-ATests.xml"), """
            <testsuite>
              <testcase name="a"><skipped>org.opentest4j.TestAbortedException:
              no
              queue
              \tat A.a(A.java:1)</skipped></testcase>
              <testcase name="b"><skipped message="System property [url] does not exist ==> needs a URL"/></testcase>
              <testcase name="c"><skipped message="System property [url] does not exist ==> needs a URL"/></testcase>
            </testsuite>
            """);

        assertThat(Summary.lines(root, 0, false))
                .containsExactly(
                        "",
                        "Skipped tests:",
                        "   2  etcd: needs a URL",
                        "   1  etcd: no queue",
                        "Tests: 0 passed, 0 failed, 3 skipped");
        assertThat(Progress.line(root, 0)).endsWith(". Finished test classes: 1");
    }

    @Test
    void longLinesAreWrappedAt120Columns() throws IOException {
        String reason = "no server here; ".repeat(18).strip();
        Journal.append(root, new Entry(Event.MISSING, "lock-redis", "Redis", reason));

        List<String> lines = Summary.lines(root, 0, false);

        assertThat(lines).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(120));
        assertThat(String.join(" ", lines)).isEqualToNormalizingWhitespace("Missing: Redis (" + reason + ")");
    }

    @Test
    void showsTheFailuresOfThisBuildOnly() throws IOException {
        Path reports = Files.createDirectories(root.resolve("lock-backends/redis/target/surefire-reports"));
        Files.writeString(reports.resolve("TEST-ATests.xml"), """
            <testsuite>
              <testcase classname="io.distributedlock.redis.ATests" name="passes"/>
              <testcase classname="io.distributedlock.redis.ATests" name="fails"><failure message="two holders"/></testcase>
            </testsuite>
            """);

        assertThat(String.join("\n", Summary.lines(root, 0, true)))
                .contains("Tests: 1 passed, 1 failed, 0 skipped", "ATests.fails", "two holders");
        assertThat(Summary.lines(root, Long.MAX_VALUE, true)).isEmpty();
    }

    @Test
    void showsTheRootCauseOfAFailure() throws IOException {
        Path reports = Files.createDirectories(root.resolve("lock-core/target/surefire-reports"));
        Files.writeString(reports.resolve("TEST-ATests.xml"), """
            <testsuite>
              <testcase classname="ATests" name="fails"><failure message="context failed">AssertionError: context failed
             Caused by: BeanCreationException: no bean
             \tat A.a(A.java:1)
             Caused by: IOException: first line
             second line
             \tat B.b(B.java:1)
            \tSuppressed: IllegalStateException: not closed
            \tCaused by: IOException: of the suppressed one
              </failure></testcase>
            </testsuite>
            """);

        assertThat(Summary.lines(root, 0, true)).contains("    Root cause: IOException: first line second line");
    }
}
