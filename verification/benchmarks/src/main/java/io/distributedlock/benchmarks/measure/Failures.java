package io.distributedlock.benchmarks.measure;

/** Counts failures and keeps the description of the first. */
public final class Failures {

    private long count;
    private String first = "";

    /** Records a failure with its description. */
    public synchronized void add(String what) {
        if (count++ == 0) {
            first = what;
        }
    }

    /** Returns the count and the first failure, or an empty string if there were none. */
    public synchronized String text() {
        return count == 0 ? "" : "%d failed; first failure: %s".formatted(count, first);
    }
}
