package io.distributedlock.benchmarks.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.benchmarks.measure.Slice;
import io.distributedlock.benchmarks.measure.Statistics;
import io.distributedlock.benchmarks.report.Metric;
import io.distributedlock.benchmarks.report.Row;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class RatiosTests {

    private final List<String> order = new ArrayList<>();

    @Test
    void everySliceIsComparedWithTheBaselineOfItsOwnRound() throws Exception {
        // The machine is half as fast in the last round, which affects both.
        Rounds rounds =
                Rounds.run(1, 3, List.of(turn("baseline", 9, 100, 100, 50), turn("lock", 1, 90, 80, 45)), _ -> {});

        Row lock = Ratios.toBaseline(rounds, "baseline").rows(false).get(1);

        assertThat(lock.metrics().get(Metric.RATIO)).isEqualTo(new Statistics(0.9, 0.8, 0.9));
    }

    @Test
    void theOrderRotatesEachRound() throws Exception {
        Rounds.run(1, 2, List.of(turn("a", 1, 1, 1), turn("b", 1, 1, 1), turn("c", 1, 1, 1)), _ -> {});

        assertThat(order).containsExactly("a", "b", "c", "b", "c", "a", "c", "a", "b");
    }

    @Test
    void aViolationWhileWarmingUpCountsToo() throws Exception {
        Iterator<Slice> slices = List.of(
                        new Slice(1, List.of(1L), 3, "worker 1 held the lock concurrently with worker 2"),
                        new Slice(1, List.of(1L), 0, ""))
                .iterator();
        Rounds rounds = Rounds.run(1, 1, List.of(new Turn("lock", slices::next)), _ -> {});

        Row lock = Ratios.toBaseline(rounds, "lock").rows(false).get(0);

        assertThat(lock.violations()).isEqualTo(3);
        assertThat(lock.remark()).isEqualTo("worker 1 held the lock concurrently with worker 2");
    }

    private Turn turn(String name, long... perSecond) {
        List<Slice> slices = new ArrayList<>();
        for (long grants : perSecond) {
            slices.add(new Slice(1, List.of(grants), 0, ""));
        }
        Iterator<Slice> next = slices.iterator();
        return new Turn(name, () -> {
            order.add(name);
            return next.next();
        });
    }
}
