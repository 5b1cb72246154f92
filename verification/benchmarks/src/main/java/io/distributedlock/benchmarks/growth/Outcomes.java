package io.distributedlock.benchmarks.growth;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/** Counts how calls ended. */
final class Outcomes {

    private final Map<String, Long> counts = new TreeMap<>();

    synchronized void add(String outcome) {
        counts.merge(outcome, 1L, Long::sum);
    }

    void add(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
        add((cause == null ? failure : cause).getClass().getSimpleName());
    }

    synchronized long count(String outcome) {
        return counts.getOrDefault(outcome, 0L);
    }

    synchronized long total() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Each outcome with its count, followed by a semicolon; empty if there is none. */
    synchronized String text() {
        return counts.entrySet().stream()
                .map(each -> Line.count(each.getValue()) + " " + each.getKey() + "; ")
                .collect(Collectors.joining());
    }
}
