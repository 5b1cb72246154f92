package io.distributedlock.benchmarks.measure;

/** Simulates CPU-bound work in the critical section. */
public final class Work {

    private Work() {}

    /** Spins for the given time; returns immediately for zero. */
    public static void busy(long nanos) {
        if (nanos > 0) {
            long end = System.nanoTime() + nanos;
            while (System.nanoTime() - end < 0) {
                Thread.onSpinWait();
            }
        }
    }
}
