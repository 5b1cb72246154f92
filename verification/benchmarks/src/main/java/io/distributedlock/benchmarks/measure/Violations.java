package io.distributedlock.benchmarks.measure;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Counts safety violations. Thread-safe, because a violation involves several threads. */
public final class Violations {

    private final AtomicLong count = new AtomicLong();
    private final AtomicReference<String> first = new AtomicReference<>("");

    void add(String what) {
        count.incrementAndGet();
        first.compareAndSet("", what);
    }

    void overlap(int worker, long other) {
        add("worker %d held the lock concurrently with worker %d".formatted(worker, other));
    }

    void order(int worker, long token, long last) {
        add("worker %d got token %d after token %d".formatted(worker, token, last));
    }

    /** Returns the number of violations, which is zero for a correct lock. */
    public long count() {
        return count.get();
    }

    /** Describes the first violation; empty if there was none. */
    public String first() {
        return Objects.requireNonNullElse(first.get(), "");
    }
}
