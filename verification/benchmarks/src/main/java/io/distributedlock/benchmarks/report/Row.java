package io.distributedlock.benchmarks.report;

import io.distributedlock.benchmarks.measure.Statistics;
import java.util.Map;

/**
 * The result of one adapter in one scenario.
 *
 * @param adapter the adapter's name
 * @param metrics the measured values
 * @param violations how often mutual exclusion or token order was violated
 * @param remark the first violation, a failure, or the reason for not measuring; otherwise empty
 */
public record Row(String adapter, Map<Metric, Statistics> metrics, long violations, String remark) {

    private static final String FAILED = "scenario failed: ";
    private static final String NOT_MEASURED = "not measured: ";

    /** Returns a row without figures for an adapter that was skipped, with the reason. */
    public static Row notMeasured(String adapter, String why) {
        return new Row(adapter, Map.of(), 0, NOT_MEASURED + why);
    }

    /** Returns a row without figures that stands for a whole aborted scenario. */
    public static Row failed(Exception why) {
        return new Row("all", Map.of(), 0, FAILED + why);
    }

    /** Any failure of our locks fails the run. Those of other libraries are only reported. */
    boolean hasFailed() {
        return remark.startsWith(FAILED) || (isOurs() && !remark.isEmpty() && !remark.startsWith(NOT_MEASURED));
    }

    private boolean isOurs() {
        return adapter.startsWith("ours");
    }
}
