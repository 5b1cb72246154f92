package io.distributedlock.sample.server;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Polls for a condition that depends on another process. */
final class Await {

    private Await() {}

    static boolean within(Duration time, BooleanSupplier condition) {
        long end = System.nanoTime() + time.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end >= 0 || Thread.currentThread().isInterrupted()) {
                return false;
            }
            try {
                Thread.sleep(50);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
        return true;
    }
}
