package io.distributedlock.benchmarks.child;

/**
 * The outcome for one caller of a lock in a fault trial.
 *
 * @param granted the {@link System#nanoTime()} of the grant, comparable across processes; 0 if never granted
 * @param written the time of the write; 0 if the caller never wrote
 * @param noticedLoss whether the lock was reported as lost just before the write
 * @param passedFence whether the fence accepted the fenced write
 */
public record Visit(long granted, long written, boolean noticedLoss, boolean passedFence) {

    String toLine() {
        return granted + ":" + written + ":" + noticedLoss + ":" + passedFence;
    }

    /** Parses a line that a child JVM sent. */
    public static Visit fromLine(String line) {
        String[] parts = line.split(":", -1);
        return new Visit(
                Long.parseLong(parts[0]),
                Long.parseLong(parts[1]),
                Boolean.parseBoolean(parts[2]),
                Boolean.parseBoolean(parts[3]));
    }
}
