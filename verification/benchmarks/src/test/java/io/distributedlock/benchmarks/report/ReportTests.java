package io.distributedlock.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.benchmarks.measure.Statistics;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportTests {

    private static final Section S1 = new Section(
            "S1",
            "Uncontended.",
            List.of(
                    row("baseline", 1, 1, 1, 0),
                    row("ours-redis", 0.95, 0.91, 1.02, 0),
                    row("ours-redis-pipelined", 0.9, 0.8, 0.95, 0),
                    row("redisson", 0.5, 0.4, 0.6, 2),
                    Row.notMeasured("jetcd", "no etcd on PATH")));

    @TempDir
    Path directory;

    @Test
    void skippedAdaptersAreReported() {
        assertThat(Report.text(S1)).contains("| jetcd |  |  | not measured: no etcd on PATH |");
    }

    @Test
    void violationsOfAllRowsCount() {
        Report report = new Report();
        report.add(S1);

        assertThat(report.violations()).isEqualTo(2);
    }

    @Test
    void anAbortedScenarioFailsTheRunButASkippedAdapterDoesNot() {
        Report report = new Report();
        report.add(S1);

        assertThat(report.hasFailed()).isFalse();

        report.add(new Section("S2", "Uncontended.", List.of(Row.failed(new IllegalStateException("no server")))));

        assertThat(report.hasFailed()).isTrue();
    }

    @Test
    void aFailureOfOursFailsTheRunAndThatOfAnotherIsARemark() {
        String failure = "failed: only 15 of 16 waiters got the lock within 60 s";

        assertThat(reportOf(failing("redisson", failure)).hasFailed()).isFalse();
        assertThat(reportOf(failing("ours-redis-no-handoff", failure)).hasFailed())
                .isTrue();
        assertThat(reportOf(failing("ours-redis", "3 failed; first failure: a timeout"))
                        .hasFailed())
                .isTrue();
        assertThat(reportOf(Row.notMeasured("ours-redis", "no redis-server on PATH"))
                        .hasFailed())
                .isFalse();
    }

    private static Report reportOf(Row row) {
        Report report = new Report();
        report.add(new Section("S6", "Waiting.", List.of(row)));
        return report;
    }

    private static Row failing(String adapter, String remark) {
        return new Row(adapter, Map.of(Metric.RATIO, new Statistics(1, 1, 1)), 0, remark);
    }

    private static Row row(String adapter, double median, double min, double max, long violations) {
        return new Row(adapter, Map.of(Metric.RATIO, new Statistics(median, min, max)), violations, "");
    }
}
