package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.measure.Statistics;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Times alternatives by interleaving single calls. Their differences are so small that background load would hide them
 * in turns of a second each.
 */
final class Interleaved {

    private Interleaved() {}

    /**
     * Runs all calls in rotating order until the time has elapsed.
     *
     * @param calls the calls, which receive the zero-based turn number
     * @return each call's median duration in microseconds
     */
    static double[] medians(List<LongConsumer> calls, double seconds) {
        List<DoubleStream.Builder> micros =
                calls.stream().map(_ -> DoubleStream.builder()).toList();
        long end = System.nanoTime() + (long) (seconds * 1e9);
        long turn = 0;
        do {
            for (int i = 0; i < calls.size(); i++) {
                int which = (int) ((turn + i) % calls.size());
                long begin = System.nanoTime();
                calls.get(which).accept(turn);
                micros.get(which).add((System.nanoTime() - begin) / 1e3);
            }
            turn++;
        } while (System.nanoTime() - end < 0);
        return micros.stream()
                .mapToDouble(each -> Statistics.percentile(each.build().toArray(), 0.5))
                .toArray();
    }

    /** Summarizes the per-round ratios of two calls' durations. */
    static Statistics ratio(List<double[]> rounds, int one, int other) {
        return Statistics.of(IntStream.range(0, rounds.size())
                .mapToObj(round -> rounds.get(round)[one] / rounds.get(round)[other])
                .toList());
    }
}
