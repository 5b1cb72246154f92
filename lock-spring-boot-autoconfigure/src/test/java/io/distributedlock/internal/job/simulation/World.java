package io.distributedlock.internal.job.simulation;

import io.distributedlock.testkit.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** The true time, the random numbers and the history of one seed. */
final class World {

    static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

    final SplittableRandom random;
    final Turns turns = new Turns();
    final List<String> history = new ArrayList<>();
    final List<String> violations = new ArrayList<>();
    private final VirtualTime time = new VirtualTime(0);

    World(long seed) {
        random = new SplittableRandom(seed);
    }

    long nanos() {
        return time.nanoTime();
    }

    Instant now() {
        return START.plusNanos(nanos());
    }

    void advance(Duration duration) {
        time.advance(duration);
    }

    ScheduledFuture<?> after(Duration delay, Runnable task) {
        return time.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Runs a task that must not throw. */
    void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | AssertionError e) {
            violation("%s at %s", e, List.of(e.getStackTrace()));
        }
    }

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    @SafeVarargs
    final <T> T oneOf(T... values) {
        return values[random.nextInt(values.length)];
    }

    Duration millis(long from, long to) {
        return Duration.ofMillis(random.nextLong(from, to));
    }

    void log(String event) {
        if (!turns.hasEnded()) {
            history.add(Duration.ofMillis(nanos() / 1_000_000) + " " + event);
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not a dependency
    void violation(String format, Object... arguments) {
        if (!turns.hasEnded()) {
            String text = format.formatted(arguments);
            violations.add(text);
            log("VIOLATION " + text);
        }
    }
}
