package io.distributedlock.benchmarks.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.benchmarks.adapter.Adapters;
import io.distributedlock.benchmarks.child.Visit;
import io.distributedlock.benchmarks.measure.Ledger;
import io.distributedlock.benchmarks.report.Metric;
import io.distributedlock.benchmarks.report.Row;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;

class CountTests {

    private static final long SECOND = 1_000_000_000L;
    private static final long FAULT_AT = 100 * SECOND;

    /** Windows cannot delete a file that is mapped, and a mapped buffer cannot be closed. */
    @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
    Path directory;

    private Ledger ledger;
    private final Count count = new Count();

    @BeforeEach
    void openLedger() throws IOException {
        ledger = new Ledger(directory.resolve("ledger"));
    }

    @Test
    void aLateWriteLosesAnUpdateUnlessAFenceRefusesIt() {
        ledger.enter(1);
        long read = ledger.number();
        long readBehindFence = ledger.fencedNumber();
        Visit other = new Visit(FAULT_AT + 15 * SECOND, FAULT_AT + 15 * SECOND, false, add(2));
        ledger.write(read + 1);
        Visit holder = new Visit(FAULT_AT - SECOND, FAULT_AT + 22 * SECOND, true, ledger.write(readBehindFence + 1, 1));

        count.add(holder, other, ledger, FAULT_AT);

        Row row = count.row(Adapters.named("ours-redis"));
        assertThat(value(row, Metric.OVERLAPS)).isEqualTo(1);
        assertThat(value(row, Metric.LOSS_NOTICED)).isEqualTo(1);
        assertThat(value(row, Metric.LOST_UPDATES)).isEqualTo(1);
        assertThat(value(row, Metric.LOST_BEHIND_FENCE)).isZero();
        assertThat(value(row, Metric.TAKEN_SECONDS)).isEqualTo(15);
        assertThat(row.remark()).isEmpty();
    }

    @Test
    void aGrantAfterTheReleaseIsNeitherAnOverlapNorATakeover() {
        Visit holder = new Visit(FAULT_AT - SECOND, FAULT_AT + 22 * SECOND, false, add(1));
        Visit other = new Visit(FAULT_AT + 23 * SECOND, FAULT_AT + 23 * SECOND, false, add(2));

        count.add(holder, other, ledger, FAULT_AT);

        Row row = count.row(Adapters.named("ours-redis"));
        assertThat(row.metrics()).containsOnlyKeys(Metric.OVERLAPS, Metric.LOST_UPDATES, Metric.LOST_BEHIND_FENCE);
        assertThat(row.metrics().values()).allMatch(value -> value.median() == 0);
    }

    @Test
    void aLockThatNeverBecomesFreeIsReported() {
        count.add(new Visit(0, 0, false, false), new Visit(0, 0, false, false), ledger, FAULT_AT);

        assertThat(count.row(Adapters.named("redisson")).remark()).isEqualTo("1 locks did not become free");
    }

    private boolean add(long token) {
        ledger.enter(token);
        ledger.write(ledger.number() + 1);
        return ledger.write(ledger.fencedNumber() + 1, token);
    }

    private static double value(Row row, Metric metric) {
        return row.metrics().get(metric).median();
    }
}
