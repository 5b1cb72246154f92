package io.distributedlock.testreport;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.testreport.Journal.Entry;
import io.distributedlock.testreport.Journal.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
                        line -> assertThat(line).startsWith("Redis: ran on Redis 6.2 embedded. Not tested: "),
                        line -> assertThat(line)
                                .startsWith("etcd: ran on no server. ")
                                .endsWith("-pl lock-backends/etcd"));
    }

    @Test
    void listsRetriesMissingServersAndSkippedTests() throws IOException {
        Journal.append(root, new Entry(Event.RETRIED, "lock-etcd", "ATests.a", "Timeout\tafter\n5 s"));
        Journal.append(root, new Entry(Event.MISSING, "lock-jdbc", "MySQL", "no mysqld on PATH"));
        Journal.append(root, new Entry(Event.SKIPPED, "lock-etcd", "ATests.b", "Assumption failed: no queue"));
        Journal.append(root, new Entry(Event.SKIPPED, "lock-etcd", "ATests.c", "Assumption failed: no queue"));

        assertThat(Summary.lines(root, 0, false))
                .containsExactly(
                        "Retried: ATests.a after Timeout after 5 s",
                        "Missing: MySQL (no mysqld on PATH)",
                        "Skipped 2: no queue");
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
