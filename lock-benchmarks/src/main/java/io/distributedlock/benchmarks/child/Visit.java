package io.distributedlock.benchmarks.child;

/**
 * What happened to one caller of a lock.
 *
 * @param granted when it got the lock, by {@link System#nanoTime()}, which is the same clock in all processes; 0 = never
 * @param written when it wrote; 0 = never
 * @param noticedLoss whether its lock said that it was lost, when asked right before the caller wrote
 * @param passedFence whether the fence let its second write in
 */
public record Visit(long granted, long written, boolean noticedLoss, boolean passedFence) {

    String toLine() {
        return granted + ":" + written + ":" + noticedLoss + ":" + passedFence;
    }

    /**
     * Reads it.
     *
     * @param line as it was written
     * @return the visit
     */
    public static Visit fromLine(String line) {
        String[] parts = line.split(":", -1);
        return new Visit(
                Long.parseLong(parts[0]),
                Long.parseLong(parts[1]),
                Boolean.parseBoolean(parts[2]),
                Boolean.parseBoolean(parts[3]));
    }
}
