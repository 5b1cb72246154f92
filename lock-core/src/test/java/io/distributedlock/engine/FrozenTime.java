package io.distributedlock.engine;

import io.distributedlock.internal.Environment;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** A timer for which time stands still: accepts tasks from any thread, and never runs them. */
public final class FrozenTime extends TestTimer {

    EngineClock clock() {
        return new EngineClock(Environment.withClocks(() -> 0, () -> 0));
    }

    private static final class Never<V> extends CompletableFuture<V> implements ScheduledFuture<V> {

        @Override
        public long getDelay(TimeUnit unit) {
            return Long.MAX_VALUE;
        }

        @Override
        public int compareTo(Delayed other) {
            return 0;
        }
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
        return new Never<>();
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> callable, long delay, TimeUnit unit) {
        return new Never<>();
    }

    @Override
    public void execute(Runnable command) {
        throw new UnsupportedOperationException("nothing runs while no time passes");
    }
}
