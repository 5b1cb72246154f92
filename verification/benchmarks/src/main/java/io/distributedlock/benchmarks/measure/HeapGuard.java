package io.distributedlock.benchmarks.measure;

/**
 * A guard for the threads of one JVM during one turn. Its updates are deliberately not atomic: if the lock fails to
 * exclude, an increment is lost and {@link #end} detects it.
 */
public final class HeapGuard implements Guard {

    private final Violations violations = new Violations();
    private volatile int inside;
    private volatile long lastToken;
    private long entries;

    /** Returns a guard for the next turn on the same lock, without a holder but with the last token. */
    public HeapGuard next() {
        HeapGuard next = new HeapGuard();
        next.lastToken = lastToken;
        return next;
    }

    @Override
    public void entered(int worker, long token) {
        int other = inside;
        if (other != 0) {
            violations.overlap(worker, other);
        }
        inside = worker;
        entries++;
        if (token != 0) {
            if (token <= lastToken) {
                violations.order(worker, token, lastToken);
            }
            lastToken = token;
        }
    }

    @Override
    public void left(int worker) {
        int other = inside;
        if (other != worker) {
            violations.overlap(worker, other);
        }
        inside = 0;
    }

    /**
     * Detects lost increments. Call it after all workers have finished.
     *
     * @param counted the sum of the workers' own entry counts
     */
    public void end(long counted) {
        if (entries != counted) {
            violations.add("%d entries were counted inside the lock, and %d outside".formatted(entries, counted));
        }
    }

    @Override
    public Violations violations() {
        return violations;
    }
}
