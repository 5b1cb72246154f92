package io.distributedlock.simulation;

import io.distributedlock.engine.TestTimer;
import io.distributedlock.internal.CpuShortage;
import io.distributedlock.internal.Environment;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * One machine: its clocks, which drift and step, and its tasks, which do not run while it is paused or after it has
 * crashed.
 */
final class Host extends TestTimer implements Environment {

    private static final long CATCH_UP = 5 * Scheduler.SECONDS;

    final Link link;

    /**
     * Whether the host can be suspended; if not, its wall clock can be set back instead. A host that suffers both
     * within one lease cannot know how much time has passed (see TESTING.md).
     */
    final boolean suspends;

    private final String name;
    private final Simulation simulation;
    private final Scheduler scheduler;
    private final long origin;
    private final double rate;
    private final SimulatedCpu cpu;
    private long shortageBegan;
    private long wallOffset;
    private long pausedUntil;
    private long suspendedUntil;
    private long suspendedNanos;
    private boolean crashed;

    Host(String name, Simulation simulation) {
        this.name = name;
        this.simulation = simulation;
        this.scheduler = simulation.scheduler;
        this.origin = simulation.dice.nextLong();
        this.rate = 1 + simulation.dice.nextDouble(-0.001, 0.001);
        this.suspends = simulation.dice.nextBoolean();
        this.link = new Link(this, simulation);
        this.cpu = new SimulatedCpu(this::nanoTime);
    }

    // --- faults

    void pause(long nanos) {
        pausedUntil = Math.max(pausedUntil, scheduler.now() + nanos);
    }

    /** A pause during which the monotonic clock stands still. */
    void suspend(long nanos) {
        if (!isPaused()) {
            pause(nanos);
            suspendedUntil = pausedUntil;
            suspendedNanos += nanos;
        }
    }

    /** Its replies are read late for this long, and it reports a shortage of CPU time until it has caught up. */
    void starve(long nanos) {
        shortageBegan = cpu.isPresent() ? shortageBegan : nanoTime();
        cpu.reportShortage(Duration.ofNanos(link.delayReplies(nanos) + CATCH_UP));
    }

    /** When the present shortage of CPU time began, on its monotonic clock. */
    long shortageBegan() {
        return shortageBegan;
    }

    void stepWallClock(long nanos) {
        wallOffset += nanos;
    }

    void crash() {
        crashed = true;
    }

    boolean isPaused() {
        return pausedUntil > scheduler.now();
    }

    boolean hasCrashed() {
        return crashed;
    }

    // --- the environment of its engine and backend

    @Override
    public long nanoTime() {
        return origin + (long) ((Math.max(scheduler.now(), suspendedUntil) - suspendedNanos) * rate);
    }

    @Override
    public long wallMillis() {
        return wallMicros() / 1000;
    }

    long wallMicros() {
        return 1_800_000_000_000_000L + (scheduler.now() + wallOffset) / 1000;
    }

    @Override
    public RandomGenerator random() {
        return simulation.dice;
    }

    @Override
    public CpuShortage cpuShortage() {
        return cpu;
    }

    @Override
    public UUID newId() {
        return new UUID(simulation.dice.nextLong(), simulation.dice.nextLong());
    }

    /**
     * Runs the rest of the simulation in nested stack frames. A call that blocks later therefore returns first, and
     * delays this one.
     */
    @Override
    public void park(long nanos) {
        scheduler.runFor(nanos);
        while (isPaused()) {
            scheduler.runFor(pausedUntil - scheduler.now());
        }
    }

    // --- its threads

    /** Runs a task after this much true time, or when a pause has ended. */
    void after(long nanos, Runnable task) {
        scheduler.after(nanos, () -> {
            if (isPaused()) {
                after(pausedUntil - scheduler.now(), task);
            } else if (!crashed) {
                run(task);
            }
        });
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            simulation.history.violation("", "a task of %s threw %s at %s", this, e, e.getStackTrace()[0]);
        }
    }

    /** Tasks may overtake each other, as in a thread pool. */
    @Override
    public void execute(Runnable task) {
        after(simulation.dice.nextLong(50_000), task);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        Timer timer = new Timer(nanoTime() + unit.toNanos(delay), task);
        after(unit.toNanos(delay), timer::fire);
        return timer;
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        throw new UnsupportedOperationException("the core schedules no task with a result");
    }

    /** A timer on the host's monotonic clock. */
    private final class Timer extends CompletableFuture<Void> implements ScheduledFuture<Void> {

        private final long due;
        private final Runnable task;

        Timer(long due, Runnable task) {
            this.due = due;
            this.task = task;
        }

        void fire() {
            long early = getDelay(TimeUnit.NANOSECONDS);
            if (early > 0 && !isDone()) {
                after(early, this::fire);
            } else if (complete(null)) {
                task.run();
            }
        }

        /** Avoids the exception that the superclass would create. */
        @Override
        public boolean cancel(boolean mayInterrupt) {
            return complete(null);
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(due - nanoTime(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
