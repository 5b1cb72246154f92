package io.distributedlock.benchmarks.measure;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The result of running one load for a short time.
 *
 * @param seconds the duration
 * @param grants for each thread, the acquire/release pairs completed within the duration
 * @param violations the number of safety violations
 * @param remark a description of the first violation or failure, or empty
 */
public record Slice(double seconds, List<Long> grants, long violations, String remark) {

    /** Returns the throughput of all threads, in grants per second. */
    public double perSecond() {
        return totalGrants() / seconds;
    }

    /** Returns the grants of all threads. */
    public long totalGrants() {
        return grants.stream().mapToLong(Long::longValue).sum();
    }

    /**
     * How evenly the threads were served.
     *
     * @return the minimum grants per thread divided by the maximum: 1 is fair, 0 means that a thread starved
     */
    public double fairness() {
        long most = grants.stream().mapToLong(Long::longValue).max().orElse(0);
        long least = grants.stream().mapToLong(Long::longValue).min().orElse(0);
        return most == 0 ? 0 : (double) least / most;
    }

    /** Merges one or more slices that ran concurrently in different JVMs. */
    public static Slice together(List<Slice> parts) {
        List<Long> grants = new ArrayList<>();
        parts.forEach(part -> grants.addAll(part.grants()));
        return new Slice(
                parts.stream().mapToDouble(Slice::seconds).max().orElseThrow(),
                grants,
                parts.stream().mapToLong(Slice::violations).sum(),
                parts.stream()
                        .map(Slice::remark)
                        .filter(remark -> !remark.isEmpty())
                        .findFirst()
                        .orElse(""));
    }

    /** Encodes the slice as a single line, for sending to another JVM. */
    public String toLine() {
        return "%s %s %d %s"
                .formatted(
                        seconds,
                        String.join(",", grants.stream().map(String::valueOf).toList()),
                        violations,
                        remark.replace('\n', ' '));
    }

    /** Parses the output of {@link #toLine()}. */
    public static Slice fromLine(String line) {
        String[] parts = line.split(" ", 4);
        return new Slice(
                Double.parseDouble(parts[0]),
                Arrays.stream(parts[1].split(",")).map(Long::valueOf).toList(),
                Long.parseLong(parts[2]),
                parts[3]);
    }
}
