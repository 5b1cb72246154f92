package io.distributedlock.benchmarks.trial;

/** Sleeps without a checked exception. */
final class Pause {

    private Pause() {}

    static void millis(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The trial was interrupted", e);
        }
    }
}
