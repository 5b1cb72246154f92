package io.distributedlock.alone;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** A scheduler whose clock and firings the test drives. */
@SuppressWarnings("serial")
final class Timer extends ThreadPoolTaskScheduler {

    static final Instant DUE = Instant.parse("2020-12-24T02:00:00Z");

    private final List<Runnable> firings = new CopyOnWriteArrayList<>();
    volatile Instant now = DUE.minus(Duration.ofHours(1));

    Timer() {
        InstantSource time = () -> now;
        setClock(time.withZone(ZoneOffset.UTC));
    }

    /** One for each task. */
    List<Runnable> firings() {
        return firings;
    }

    @Override
    public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
        SimpleTriggerContext last = new SimpleTriggerContext(getClock());
        if (trigger.nextExecution(last) == null) {
            return null;
        }
        return keep(() -> {
            try {
                task.run();
            } finally {
                last.update(now, now, now);
                trigger.nextExecution(last);
            }
        });
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
        return keep(task);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant start, Duration delay) {
        return keep(task);
    }

    private ScheduledFuture<?> keep(Runnable firing) {
        firings.add(firing);
        return getScheduledExecutor().schedule(() -> {}, 1, TimeUnit.DAYS);
    }
}
