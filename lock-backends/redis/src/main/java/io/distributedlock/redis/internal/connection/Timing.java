package io.distributedlock.redis.internal.connection;

import io.distributedlock.internal.CpuShortage;
import io.distributedlock.internal.Environment;
import io.distributedlock.spi.support.Alarms;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A backend's clock, timer, jitter and CPU meter. The deterministic simulation replaces their sources. */
public final class Timing {

    /** Longer timeouts are capped, so that their end does not overflow. */
    private static final Duration LONGEST_TIMEOUT = Duration.ofDays(365);

    private final Environment environment;
    private final Alarms alarms;

    public Timing(ScheduledExecutorService timer, Environment environment) {
        this.environment = environment;
        this.alarms = new Alarms(timer, environment::nanoTime);
    }

    public long nanoTime() {
        return environment.nanoTime();
    }

    public RandomGenerator random() {
        return environment.random();
    }

    public Alarms alarms() {
        return alarms;
    }

    public CpuShortage cpuShortage() {
        return environment.cpuShortage();
    }

    /** Tells the action whether this JVM is short of CPU time: at once if that is known, or after a measurement. */
    public void whenCpuMeasured(Consumer<Boolean> action) {
        if (cpuShortage().isRuledOut()) {
            action.accept(false);
        } else if (cpuShortage().isPresent()) {
            action.accept(true);
        } else {
            alarms.set(CpuShortage.POLL_INTERVAL.toNanos(), () -> whenCpuMeasured(action));
        }
    }

    /** Runs the action on the timer's thread, unless the future completes within the timeout. */
    public void onTimeout(CompletableFuture<?> future, Duration timeout, Runnable action) {
        Duration capped = timeout.compareTo(LONGEST_TIMEOUT) < 0 ? timeout : LONGEST_TIMEOUT;
        Alarms.Alarm alarm = alarms.set(capped.toNanos(), action);
        future.whenComplete((_, _) -> alarm.cancel());
    }
}
