package io.distributedlock.benchmarks.trial;

import io.distributedlock.benchmarks.adapter.Adapter;
import io.distributedlock.benchmarks.child.Visit;
import io.distributedlock.benchmarks.measure.Ledger;
import io.distributedlock.benchmarks.measure.Statistics;
import io.distributedlock.benchmarks.report.Metric;
import io.distributedlock.benchmarks.report.Row;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Aggregates the trial outcomes of one adapter's locks. */
final class Count {

    private final List<Double> takenSeconds = new ArrayList<>();
    private int overlaps;
    private int lossesNoticed;
    private long lost;
    private long lostBehindFence;
    private int never;

    /** Adds one lock: its holder, the competing caller, their writes, and the earliest time it could have been free. */
    void add(Visit holder, Visit other, Ledger ledger, long faultTime) {
        boolean overlap = holder.granted() != 0 && other.granted() != 0 && other.granted() < holder.written();
        if (overlap) {
            overlaps++;
            lossesNoticed += holder.noticedLoss() ? 1 : 0;
        }
        if (other.granted() == 0) {
            never++;
        } else if (overlap || holder.written() < faultTime) {
            takenSeconds.add(Math.max(0, other.granted() - faultTime) / 1e9);
        }
        lost += one(holder.written() != 0) + one(other.written() != 0) - ledger.number();
        lostBehindFence += one(holder.passedFence()) + one(other.passedFence()) - ledger.fencedNumber();
    }

    private static int one(boolean happened) {
        return happened ? 1 : 0;
    }

    Row row(Adapter adapter) {
        Map<Metric, Statistics> metrics = new EnumMap<>(Metric.class);
        metrics.put(Metric.OVERLAPS, exactly(overlaps));
        if (overlaps > 0) {
            metrics.put(Metric.LOSS_NOTICED, exactly(lossesNoticed));
        }
        metrics.put(Metric.LOST_UPDATES, exactly((double) lost));
        if (adapter.has(Adapter.Trait.TOKENS)) {
            metrics.put(Metric.LOST_BEHIND_FENCE, exactly((double) lostBehindFence));
        }
        if (!takenSeconds.isEmpty()) {
            metrics.put(Metric.TAKEN_SECONDS, Statistics.of(takenSeconds));
        }
        return new Row(adapter.name(), metrics, 0, never == 0 ? "" : never + " locks did not become free");
    }

    private static Statistics exactly(double value) {
        return Statistics.of(List.of(value));
    }
}
