package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.measure.Slice;
import io.distributedlock.benchmarks.measure.Statistics;
import io.distributedlock.benchmarks.report.Metric;
import io.distributedlock.benchmarks.report.Row;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Compares each slice with the reference adapter's slice in the same round. */
final class Ratios {

    private final Rounds rounds;
    private final String reference;

    private Ratios(Rounds rounds, String reference) {
        this.rounds = rounds;
        this.reference = reference;
    }

    static Ratios toBaseline(Rounds rounds, String baseline) {
        return new Ratios(rounds, baseline);
    }

    List<Row> rows(boolean withFairness) {
        List<Row> rows = new ArrayList<>();
        for (String name : rounds.names()) {
            List<Slice> slices = rounds.measured(name);
            Map<Metric, Statistics> metrics = new EnumMap<>(Metric.class);
            metrics.put(Metric.RATIO, ratio(name));
            metrics.put(
                    Metric.PER_SECOND,
                    Statistics.of(slices.stream().map(Slice::perSecond).toList()));
            if (withFairness && slices.getFirst().grants().size() > 1) {
                metrics.put(
                        Metric.FAIRNESS,
                        Statistics.of(slices.stream().map(Slice::fairness).toList()));
            }
            rows.add(new Row(name, metrics, rounds.violations(name), rounds.remark(name)));
        }
        return rows;
    }

    private Statistics ratio(String name) {
        List<Slice> slices = rounds.measured(name);
        List<Slice> references = rounds.measured(reference);
        return Statistics.of(IntStream.range(0, slices.size())
                .mapToObj(round ->
                        slices.get(round).perSecond() / references.get(round).perSecond())
                .toList());
    }
}
