package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Adapter;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.measure.Statistics;
import io.distributedlock.benchmarks.report.Metric;
import io.distributedlock.benchmarks.report.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Measures how long a lock has no holder during a hand-off between two JVMs.
 *
 * @param name the scenario's name
 */
record HandOffLatency(String name) implements Scenario {

    @Override
    public String description() {
        return "Two JVMs pass one lock back and forth:"
                + " latency from the release call in one to the return of the waiting acquire call in the other.";
    }

    /** One adapter's latencies, by round. */
    private static final class Times {
        final List<double[]> rounds = new ArrayList<>();
        long violations;
    }

    @Override
    public List<Row> run(Bench bench) throws Exception {
        List<Adapter> all = bench.adaptersThatWait(Store.REDIS);
        Map<String, Times> times = new LinkedHashMap<>();
        all.forEach(adapter -> times.put(adapter.name(), new Times()));
        try (Children children = new Children(bench, 2, all)) {
            for (int round = 0; round <= bench.options().rounds(); round++) {
                StringBuilder line = new StringBuilder(round == 0 ? "  warm-up:" : "  round " + round + ":");
                for (int i = 0; i < all.size(); i++) {
                    String adapter = all.get((i + round) % all.size()).name();
                    Times mine = Objects.requireNonNull(times.get(adapter));
                    double[] micros = slice(children, adapter, bench.options().seconds(), mine);
                    line.append(" %s %.0f µs".formatted(adapter, Statistics.percentile(micros, 0.5)));
                    if (round > 0) {
                        mine.rounds.add(micros);
                    }
                }
                bench.progress().accept(line.toString());
            }
        }
        return times.entrySet().stream()
                .map(each -> row(each.getKey(), each.getValue()))
                .toList();
    }

    private double[] slice(Children children, String adapter, double seconds, Times times) throws Exception {
        String lock = name + ":" + adapter;
        String line = "ping-pong %s %s %s %s %s "
                .formatted(adapter, lock, seconds, children.newFile(), children.guardOf(lock));
        double[] micros = {};
        for (String reply : children.request(List.of(line + 0, line + 1))) {
            String[] parts = reply.split(" ", 2);
            times.violations += Long.parseLong(parts[0]);
            double[] more = Arrays.stream(parts[1].split(","))
                    .filter(nanos -> !nanos.isEmpty())
                    .mapToDouble(nanos -> Long.parseLong(nanos) / 1e3)
                    .toArray();
            int known = micros.length;
            micros = Arrays.copyOf(micros, known + more.length);
            System.arraycopy(more, 0, micros, known, more.length);
        }
        if (micros.length == 0) {
            throw new IllegalStateException(adapter + " completed no hand-off within " + seconds + " s");
        }
        return micros;
    }

    private static Row row(String adapter, Times times) {
        Map<Metric, Statistics> metrics = new EnumMap<>(Metric.class);

        metrics.put(Metric.P50_MICROS, percentiles(times, 0.5));
        metrics.put(Metric.P99_MICROS, percentiles(times, 0.99));
        return new Row(adapter, metrics, times.violations, "");
    }

    private static Statistics percentiles(Times times, double part) {
        return Statistics.of(times.rounds.stream()
                .map(round -> Statistics.percentile(round, part))
                .toList());
    }
}
