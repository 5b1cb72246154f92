package io.distributedlock.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.junit.jupiter.api.Test;

class SliceTests {

    @Test
    void fairnessIsTheLeastGrantsOfAThreadDividedByTheMost() {
        assertThat(slice(100L, 25L, 50L).fairness()).isEqualTo(0.25);
        assertThat(slice(7L, 7L).fairness()).isEqualTo(1);
        assertThat(slice(7L, 0L).fairness()).isZero();
        assertThat(slice(0L, 0L).fairness()).isZero();
    }

    @Test
    void grantsOfAllThreadsCount() {
        assertThat(slice(100L, 50L).perSecond()).isCloseTo(75, within(1e-9));
    }

    @Test
    void slicesOfSeveralJvmsAreMerged() {
        Slice together = Slice.together(
                List.of(new Slice(2, List.of(4L, 2L), 1, ""), new Slice(2, List.of(8L), 2, "worker 3 overlapped")));

        assertThat(together).isEqualTo(new Slice(2, List.of(4L, 2L, 8L), 3, "worker 3 overlapped"));
    }

    @Test
    void aSliceSurvivesEncodingAndParsing() {
        Slice slice = new Slice(1.5, List.of(4L, 2L), 1, "1 failed; first failure: an error");
        Slice withoutRemark = new Slice(1.5, List.of(4L), 0, "");

        assertThat(Slice.fromLine(slice.toLine())).isEqualTo(slice);
        assertThat(Slice.fromLine(withoutRemark.toLine())).isEqualTo(withoutRemark);
    }

    private static Slice slice(Long... grants) {
        return new Slice(2, List.of(grants), 0, "");
    }
}
