package io.distributedlock;

import static org.awaitility.Awaitility.await;

import java.time.Duration;

/**
 * Checks that an assertion holds for a period. Awaitility's {@code during} restarts when its condition fails and at
 * most reports a timeout, so it can hide a safety violation.
 */
public final class Throughout {

    private Throughout() {}

    /** Polls the assertion until the period has elapsed, and fails with its first error. */
    public static void check(Duration period, Runnable assertion) {
        long start = System.nanoTime();
        await().atMost(period.plusMinutes(1)).until(() -> {
            boolean hasElapsed = System.nanoTime() - start >= period.toNanos();
            assertion.run();
            return hasElapsed;
        });
    }
}
