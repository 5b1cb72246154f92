package io.distributedlock.internal.declaration;

import io.distributedlock.internal.declaration.CronRecurrence.Cron;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.util.StringUtils;

/**
 * The due times of a scheduled method. With {@code cron}, they are the same instants on all instances. With
 * {@code fixedRate} and {@code fixedDelay}, each instance counts from its own startup, so they share only the period.
 */
public final class JobSchedule {

    private final Recurrence recurrence;

    private JobSchedule(Recurrence recurrence) {
        this.recurrence = recurrence;
    }

    /**
     * Reads the schedule from a method's annotations, for instances that have scheduling disabled. Other instances take
     * it from Spring's tasks.
     *
     * @param placeholders replaces <code>${…}</code>
     * @return the schedule, or {@code null} if the method has none that instances can share: it is not scheduled, has
     *     only an {@code initialDelay}, has several schedules that are not all {@code cron}, or has an invalid one,
     *     which Spring reports
     */
    public static @Nullable JobSchedule of(Method method, UnaryOperator<String> placeholders) {
        List<Scheduled> schedules = annotations(method);
        List<Cron> crons = new ArrayList<>();
        List<Duration> periods = new ArrayList<>();
        Duration initialDelay = Duration.ZERO;
        boolean isDelay = false;
        try {
            for (Scheduled schedule : schedules) {
                String cron = placeholders.apply(schedule.cron());
                if (cron.equals(Scheduled.CRON_DISABLED)) {
                    continue;
                }
                if (cron.isEmpty()) {
                    periods.add(period(schedule, placeholders));
                    initialDelay = initialDelay(schedule, placeholders);
                    isDelay = schedule.fixedDelay() >= 0
                            || !schedule.fixedDelayString().isEmpty();
                } else {
                    String zone = placeholders.apply(schedule.zone());
                    crons.add(new Cron(
                            new CronTrigger(cron),
                            zone.isEmpty()
                                    ? ZoneId.systemDefault()
                                    : StringUtils.parseTimeZoneString(zone).toZoneId()));
                }
            }
        } catch (RuntimeException _) { // once or invalid
            return null;
        }
        if (schedules.isEmpty() || periods.size() > 1 || (!periods.isEmpty() && !crons.isEmpty())) {
            return null;
        }
        return new JobSchedule(
                periods.isEmpty()
                        ? new CronRecurrence(crons)
                        : new IntervalRecurrence(periods.getFirst(), initialDelay, isDelay));
    }

    /** The schedule of a {@code cron} task. The zone is that of the trigger, or else that of the scheduler's clock. */
    public static JobSchedule of(CronTrigger trigger, ZoneId zone) {
        return new JobSchedule(new CronRecurrence(List.of(new Cron(trigger, zone))));
    }

    /** The schedule of a {@code fixedRate} or {@code fixedDelay} task. */
    public static JobSchedule of(IntervalTask task) {
        return new JobSchedule(new IntervalRecurrence(
                task.getIntervalDuration(), task.getInitialDelayDuration(), task instanceof FixedDelayTask));
    }

    /** Combines the schedules of a method's tasks; {@code null} if there are several and not all use {@code cron}. */
    public static @Nullable JobSchedule combine(List<JobSchedule> tasks) {
        if (tasks.size() == 1) {
            return tasks.getFirst();
        }
        List<Cron> crons = new ArrayList<>();
        for (JobSchedule task : tasks) {
            if (!(task.recurrence instanceof CronRecurrence cron)) {
                return null;
            }
            crons.addAll(cron.crons());
        }
        return new JobSchedule(new CronRecurrence(crons));
    }

    /** Whether the job is never due, because its {@code cron} is {@link Scheduled#CRON_DISABLED}. */
    public boolean isOff() {
        return recurrence instanceof CronRecurrence cron && cron.crons().isEmpty();
    }

    /** Whether the period is an idiom for "once", such as {@code Long.MAX_VALUE}. */
    public boolean isEndless() {
        return !isCron() && (interval().toDays() >= 365 || interval().equals(Duration.ofMillis(Integer.MAX_VALUE)));
    }

    /** Whether all instances have the same due times. Otherwise they share only the {@link #interval()}. */
    public boolean isCron() {
        return recurrence instanceof CronRecurrence;
    }

    /** Returns the schedule in human-readable form. */
    @Override
    public String toString() {
        return recurrence.toString();
    }

    /** A hash that is equal for schedules with the same due times, even if their zones are spelled differently. */
    public String fingerprint() {
        return Integer.toHexString(recurrence.canonicalForm().hashCode());
    }

    /** As in Spring, a method does not inherit the schedule of one that it overrides. */
    static List<Scheduled> annotations(Method method) {
        return MergedAnnotations.from(method).stream(Scheduled.class)
                .map(MergedAnnotation::synthesize)
                .toList();
    }

    /** @throws IllegalArgumentException if the schedule has no period */
    static Duration period(Scheduled schedule, UnaryOperator<String> placeholders) {
        Duration period = duration(
                placeholders.apply(schedule.fixedRateString() + schedule.fixedDelayString()),
                Math.max(schedule.fixedRate(), schedule.fixedDelay()),
                schedule);
        if (period.isNegative()) {
            throw new IllegalArgumentException("It runs once, after its initialDelay");
        }
        return period;
    }

    private static Duration initialDelay(Scheduled schedule, UnaryOperator<String> placeholders) {
        return duration(
                placeholders.apply(schedule.initialDelayString()), Math.max(0, schedule.initialDelay()), schedule);
    }

    private static Duration duration(String text, long number, Scheduled schedule) {
        ChronoUnit unit = schedule.timeUnit().toChronoUnit();
        return text.isEmpty()
                ? Duration.of(number, unit)
                : DurationFormatterUtils.detectAndParse(text, DurationFormat.Unit.fromChronoUnit(unit));
    }

    /** Returns the delay between an instance's startup and its first run; zero for {@code cron}. */
    public Duration initialDelay() {
        return recurrence instanceof IntervalRecurrence interval ? interval.initialDelay() : Duration.ZERO;
    }

    /** Whether the {@link #period()} counts from the end of a run ({@code fixedDelay}) instead of its start. */
    public boolean isDelay() {
        return recurrence instanceof IntervalRecurrence interval && interval.isDelay();
    }

    /** Returns the interval between two runs; {@code null} for {@code cron}. */
    public @Nullable Duration period() {
        return isCron() ? null : interval();
    }

    /**
     * Returns the interval between two runs.
     *
     * @throws IllegalStateException if this {@linkplain #isCron() is a cron schedule}
     */
    public Duration interval() {
        if (recurrence instanceof IntervalRecurrence interval) {
            return interval.period();
        }
        throw new IllegalStateException("The cron schedule " + this + " has no fixed interval");
    }

    /**
     * Returns the due time for a timer that fires at {@code now}: the most recent one, or the next one if the timer is
     * slightly early. Without {@code cron}, returns {@code now}.
     */
    public Instant due(Instant now) {
        return recurrence.due(now);
    }

    /** Returns the most recent due time at or before {@code now}. Without {@code cron}, returns {@code now}. */
    public Instant passed(Instant now) {
        return recurrence.passed(now);
    }

    /** Returns the first due time after the given instant; {@code null} if there is none. */
    public @Nullable Instant next(Instant after) {
        return recurrence.next(after);
    }
}
