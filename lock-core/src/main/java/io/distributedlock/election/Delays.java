package io.distributedlock.election;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The timer of an election. The simulation replaces it. */
interface Delays {

    /** Runs a task after a delay, unless the returned future is cancelled first. */
    Future<?> after(Duration delay, Runnable task);

    static Delays on(Executor threads) {
        return (delay, task) -> {
            CompletableFuture<Boolean> due =
                    new CompletableFuture<Boolean>().completeOnTimeout(true, delay.toNanos(), TimeUnit.NANOSECONDS);
            due.thenRunAsync(task, threads);
            return due;
        };
    }
}
