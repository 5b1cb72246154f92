package io.distributedlock.simulation;

import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * Virtual time, and the events that are due in it. Events at the same time run in the order in which they were
 * scheduled.
 */
final class Scheduler {

    static final long MILLIS = 1_000_000;
    static final long SECONDS = 1_000 * MILLIS;

    private record Event(long at, long order, Runnable task) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
    private Runnable afterEachEvent = () -> {};
    private long now;
    private long scheduled;
    private boolean stopped;

    /** Returns the true time: nanoseconds since the start of the run, which no simulated clock shows. */
    long now() {
        return now;
    }

    void after(long nanos, Runnable task) {
        events.add(new Event(now + Math.max(0, nanos), scheduled++, task));
    }

    void afterEachEvent(Runnable check) {
        afterEachEvent = check;
    }

    /**
     * Runs the events that are due within this time. An event blocks by calling this method, while the others continue.
     */
    void runFor(long nanos) {
        long until = now + nanos;
        while (!stopped && !events.isEmpty() && events.peek().at() <= until) {
            Event event = events.poll();
            now = Math.max(now, event.at());
            event.task().run();
            afterEachEvent.run();
        }
        now = Math.max(now, until);
    }

    void stop() {
        stopped = true;
    }

    boolean isStopped() {
        return stopped;
    }
}
