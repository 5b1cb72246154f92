package io.distributedlock.benchmarks.measure;

import java.util.Arrays;
import java.util.Collection;

/**
 * Summary statistics of several rounds.
 *
 * @param median the middle value, or the mean of the two middle values
 * @param min the smallest value
 * @param max the largest value
 */
public record Statistics(double median, double min, double max) {

    /** Summarizes one or more values, in any order. */
    public static Statistics of(Collection<Double> values) {
        double[] sorted =
                values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        if (sorted.length == 0) {
            throw new IllegalArgumentException("Statistics need at least one value");
        }
        int middle = sorted.length / 2;
        double median = sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
        return new Statistics(median, sorted[0], sorted[sorted.length - 1]);
    }

    /**
     * Returns a percentile by the nearest-rank method.
     *
     * @param values one or more values, in any order
     * @param part the percentile as a fraction from 0 to 1
     * @return one of the values
     */
    public static double percentile(double[] values, double part) {
        if (values.length == 0) {
            throw new IllegalArgumentException("A percentile needs at least one value");
        }
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        int rank = (int) Math.ceil(part * sorted.length);
        return sorted[Math.max(0, Math.min(sorted.length, rank) - 1)];
    }
}
