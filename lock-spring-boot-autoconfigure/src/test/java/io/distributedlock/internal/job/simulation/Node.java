package io.distributedlock.internal.job.simulation;

import io.distributedlock.internal.Environment;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** A process with its clocks, timers and threads. A pause delays them all, and a crash ends them. */
public final class Node implements Environment, InstantSource {

    private final World world;
    private Duration skew;
    private long pausedUntil;
    private boolean isDead;

    /** Starts no thread. */
    final ScheduledExecutorService timer = new ScheduledThreadPoolExecutor(0) {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            return after(Duration.ofNanos(unit.toNanos(delay)), task);
        }
    };

    Node(World world, Duration skew) {
        this.world = world;
        this.skew = skew;
    }

    /** Runs a task that does not block. */
    public ScheduledFuture<?> after(Duration delay, Runnable task) {
        return world.after(delay, () -> {
            long pause = pausedUntil - world.nanos();
            if (pause > 0) {
                // Threads resume in any order.
                after(Duration.ofNanos(pause + world.random.nextInt(1000)), task);
            } else if (!isDead) {
                task.run();
            }
        });
    }

    /** Runs a task that may block. */
    public void startThread(Runnable task) {
        after(Duration.ZERO, () -> world.turns.start(() -> world.run(task)));
    }

    void sleep(Duration time) {
        world.turns.block(resume -> after(time, resume));
    }

    /** Blocks until the future is done or the timeout has passed. */
    void await(CompletableFuture<?> future, Duration timeout) {
        world.turns.block(resume -> {
            ScheduledFuture<?> alarm = after(timeout, resume);
            future.whenComplete((_, _) -> {
                alarm.cancel(false);
                after(Duration.ZERO, resume);
            });
        });
    }

    @Override
    public void beforeBlockingOn(CompletableFuture<?> future) {
        if (!future.isDone()) {
            world.turns.block(resume -> future.whenComplete((_, _) -> after(Duration.ZERO, resume)));
        }
    }

    @Override
    public Duration beforeBlockingOn(CompletableFuture<?> future, Duration timeout) {
        if (!future.isDone()) {
            await(future, timeout);
        }
        return Duration.ZERO;
    }

    @Override
    public void park(long nanos) {
        sleep(Duration.ofNanos(nanos));
    }

    void pause(Duration time) {
        pausedUntil = Math.max(pausedUntil, world.nanos() + time.toNanos());
    }

    void crash() {
        isDead = true;
    }

    boolean isDead() {
        return isDead;
    }

    void setSkew(Duration skew) {
        this.skew = skew;
    }

    @Override
    public Instant instant() {
        return world.now().plus(skew);
    }

    @Override
    public long nanoTime() {
        return world.nanos();
    }

    @Override
    public long wallMillis() {
        return instant().toEpochMilli();
    }

    @Override
    public RandomGenerator random() {
        return world.random;
    }

    @Override
    public UUID newId() {
        return new UUID(world.random.nextLong(), world.random.nextLong());
    }
}
