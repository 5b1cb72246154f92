package io.distributedlock.internal.job;

import static org.awaitility.Awaitility.await;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** A scheduler in virtual time. Timers never fire by themselves, and one-shot tasks wait for {@link #runNext()}. */
final class ManualScheduler implements TaskScheduler {

    private final Queue<Runnable> submitted = new ConcurrentLinkedQueue<>();
    private final Queue<Trigger> triggers = new ConcurrentLinkedQueue<>();

    volatile Instant now;
    volatile ZoneId zone = ZoneOffset.UTC;

    ManualScheduler(Instant now) {
        this.now = now;
    }

    /** Fires all tasks of an application, as docs/testing.md shows. */
    static void fire(ApplicationContext application) {
        application
                .getBean(ScheduledTaskHolder.class)
                .getScheduledTasks()
                .forEach(job -> job.getTask().getRunnable().run());
    }

    /** Asks the triggers for their next time, as a timer does after each firing. */
    void planNext() {
        triggers.forEach(trigger -> trigger.nextExecution(new SimpleTriggerContext(getClock())));
    }

    /** Waits for a one-shot task, and runs it on this thread. */
    void runNext() {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> !submitted.isEmpty());
        submitted.remove().run();
    }

    /** Runs one-shot tasks until the condition holds. A stall can cause a claim to be withdrawn and resent. */
    void runUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            runNext();
        }
    }

    @Override
    public Clock getClock() {
        InstantSource time = () -> now;
        return time.withZone(zone);
    }

    @Override
    public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
        if (trigger.nextExecution(new SimpleTriggerContext(getClock())) != null) {
            triggers.add(trigger);
        }
        return null;
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, Instant startTime) {
        submitted.add(task);
        return null;
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant startTime, Duration period) {
        return null;
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
        return null;
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant startTime, Duration delay) {
        return null;
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
        return null;
    }
}
