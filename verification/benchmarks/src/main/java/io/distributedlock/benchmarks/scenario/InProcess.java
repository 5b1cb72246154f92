package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.measure.Statistics;
import io.distributedlock.benchmarks.report.Metric;
import io.distributedlock.benchmarks.report.Row;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Runs the JMH benchmarks, which need no server, each in a separate JVM. */
record InProcess(String name) implements Scenario {

    private static final int SECONDS_EACH = 1;

    /** With fewer iterations, JIT compilation is still running during the measurement. */
    private static final int WARM_UPS = 15;

    @Override
    public String description() {
        return "Single-threaded JMH throughput on the in-memory backend,"
                + " with and without the annotation, metrics and tracing.";
    }

    @Override
    public Set<Store> stores() {
        return Set.of();
    }

    @Override
    public List<Row> run(Bench bench) throws RunnerException {
        return new Runner(new OptionsBuilder()
                        .include("io\\.distributedlock\\.benchmarks\\.jmh\\..*")
                        .forks(1)
                        .warmupIterations(WARM_UPS)
                        .warmupTime(TimeValue.seconds(SECONDS_EACH))
                        .measurementIterations(bench.options().rounds())
                        .measurementTime(TimeValue.seconds(SECONDS_EACH))
                        .verbosity(VerboseMode.SILENT)
                        .build())
                .run().stream().map(InProcess::row).toList();
    }

    private static Row row(RunResult run) {
        Result<?> result = run.getPrimaryResult();
        double perSecond = 1e9 / result.getScore();
        String benchmark = run.getParams().getBenchmark();
        return new Row(
                benchmark.substring(benchmark.lastIndexOf('.', benchmark.lastIndexOf('.') - 1) + 1),
                Map.of(Metric.PER_SECOND, new Statistics(perSecond, perSecond, perSecond)),
                0,
                "");
    }
}
