package io.distributedlock.internal.job;

import io.distributedlock.internal.Blocking;
import io.distributedlock.internal.Environment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The delays and waits of jobs. The simulation overrides them to run in virtual time. */
class JobTimer {

    static final JobTimer SYSTEM = new JobTimer(Environment.SYSTEM);

    private final Environment environment;

    JobTimer(Environment environment) {
        this.environment = environment;
    }

    /** Returns an executor that passes each task to the given one after a delay. */
    Executor delayed(Duration delay, Executor executor) {
        return CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, executor);
    }

    final long nanoTime() {
        return environment.nanoTime();
    }

    void sleep(Duration time) {
        environment.park(time.toNanos());
    }

    final void join(CompletableFuture<?> future) {
        environment.beforeBlockingOn(future);
        Blocking.join(future);
    }
}
