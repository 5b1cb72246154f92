package io.distributedlock.testkit;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A clock and a scheduler that a test advances manually. Scheduled tasks run on the thread that advances the time, in
 * the order in which they are due.
 *
 * <pre>{@code
 * VirtualTime time = new VirtualTime();
 * LockBackend backend = new InMemoryLockBackend(time, time::nanoTime);
 * time.advance(Duration.ofSeconds(15));
 * }</pre>
 */
public final class VirtualTime extends AbstractExecutorService implements ScheduledExecutorService {

    private final PriorityQueue<Task<?>> tasks = new PriorityQueue<>(
            Comparator.comparingLong((Task<?> task) -> task.at).thenComparingLong(task -> task.order));
    private final long origin;
    private long elapsed;
    private long scheduled;
    private boolean shutdown;

    /** Creates a clock that starts at the current {@link System#nanoTime()}. */
    public VirtualTime() {
        this(System.nanoTime());
    }

    /**
     * Creates a clock that starts at the given value, which may be negative or about to overflow.
     *
     * @param nanoTime the initial time in nanoseconds
     */
    public VirtualTime(long nanoTime) {
        this.origin = nanoTime;
    }

    /**
     * Returns the current virtual time.
     *
     * @return nanoseconds; compare values only by subtraction, as with {@link System#nanoTime()}
     */
    public synchronized long nanoTime() {
        return origin + elapsed;
    }

    /**
     * Advances the time and runs the tasks that become due, including those that they schedule within that time.
     *
     * @param time how far to advance; not negative
     */
    public void advance(Duration time) {
        long until;
        synchronized (this) {
            until = elapsed + time.toNanos();
        }
        for (Task<?> due = next(until); due != null; due = next(until)) {
            due.run();
        }
    }

    /**
     * Returns the number of scheduled tasks that have not run yet.
     *
     * @return the number of tasks, excluding cancelled ones
     */
    public synchronized int pending() {
        return tasks.size();
    }

    private synchronized @Nullable Task<?> next(long until) {
        Task<?> first = tasks.peek();
        if (first == null || first.at > until) {
            elapsed = until;
            return null;
        }
        elapsed = Math.max(elapsed, first.at);
        return tasks.poll();
    }

    /** Runs the command immediately on the calling thread. */
    @Override
    public void execute(Runnable command) {
        command.run();
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
        return schedule(
                () -> {
                    command.run();
                    return "done";
                },
                delay,
                unit);
    }

    @Override
    public synchronized <V> ScheduledFuture<V> schedule(Callable<V> callable, long delay, TimeUnit unit) {
        Task<V> task = new Task<>(callable, elapsed + Math.max(0, unit.toNanos(delay)), scheduled++);
        tasks.add(task);
        return task;
    }

    /** Not supported: locks schedule nothing at a fixed rate. */
    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable command, long initialDelay, long period, TimeUnit unit) {
        throw new UnsupportedOperationException("Periodic tasks are not supported; let each run schedule the next");
    }

    /** Not supported: see {@link #scheduleAtFixedRate}. */
    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable command, long initialDelay, long delay, TimeUnit unit) {
        throw new UnsupportedOperationException("Periodic tasks are not supported; let each run schedule the next");
    }

    @Override
    public synchronized void shutdown() {
        shutdown = true;
        tasks.clear();
    }

    @Override
    public List<Runnable> shutdownNow() {
        shutdown();
        return List.of();
    }

    @Override
    public synchronized boolean isShutdown() {
        return shutdown;
    }

    @Override
    public boolean isTerminated() {
        return isShutdown();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return isShutdown();
    }

    private final class Task<V> extends FutureTask<V> implements ScheduledFuture<V> {

        private final long at;
        private final long order;

        Task(Callable<V> callable, long at, long order) {
            super(callable);
            this.at = at;
            this.order = order;
        }

        @Override
        public long getDelay(TimeUnit unit) {
            synchronized (VirtualTime.this) {
                return unit.convert(at - elapsed, TimeUnit.NANOSECONDS);
            }
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }

        @Override
        public boolean cancel(boolean mayInterruptIfRunning) {
            synchronized (VirtualTime.this) {
                tasks.remove(this);
            }
            return super.cancel(mayInterruptIfRunning);
        }
    }
}
