package io.distributedlock.benchmarks.report;

/** A measured quantity, with its column title and number format. */
public enum Metric {
    RATIO("ratio", 2),
    PER_SECOND("per second", 0),
    FAIRNESS("fairness", 2),
    P50_MICROS("p50 µs", 0),
    P99_MICROS("p99 µs", 0),

    RATIO_TO_TRANSACTIONAL("ratio to transactional", 2),
    RATIO_TO_LOCKED("ratio to locked", 2),
    CPU_PERCENT("client CPU %", 2),
    CLIENT_MICROS("client CPU µs", 0),
    SERVER_MICROS("server CPU µs", 0),
    HEAP_BYTES("heap B per lease", 0),
    COMMANDS_PER_SECOND("commands per second", 0),
    COMMANDS_PER_HAND_OFF("commands per hand-off", 2),
    STATEMENTS("statements", 2),
    STATEMENTS_CONTENDED("statements when contended", 2),
    ROW_BYTES("row B", 0),

    KEPT_LOCKS("locks kept", 0),
    OVERLAPS("overlaps", 0),
    LOSS_NOTICED("loss noticed in time", 0),
    LOST_UPDATES("lost updates", 0),
    LOST_BEHIND_FENCE("lost behind a fence", 0),
    TAKEN_SECONDS("taken s", 1);

    private final String title;
    private final int decimals;

    Metric(String title, int decimals) {
        this.title = title;
        this.decimals = decimals;
    }

    /** Returns the column title. */
    public String title() {
        return title;
    }

    /** Formats a value with this metric's number of decimals. */
    public String format(double value) {
        return String.format(java.util.Locale.ROOT, "%." + decimals + "f", value);
    }
}
