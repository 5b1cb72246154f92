package io.distributedlock.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The events of a run, up to its first violation. */
final class History {

    private static final int SHOWN = Integer.getInteger("simulation.history", 30);

    /** Formatted only after a failure. An event without a lock name concerns all locks. */
    private record Event(long at, String lock, String format, List<Object> values) {

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%9.4f s  %s", at / 1e9, format.formatted(values.toArray()));
        }
    }

    private final Scheduler scheduler;
    private final List<Event> events = new ArrayList<>();
    private Event violation;

    History(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    void add(String lock, String format, Object... values) {
        if (violation == null) {
            events.add(new Event(scheduler.now(), lock, format, List.of(values)));
        }
    }

    /** Ends the run. Does not throw, because a future would swallow the exception. */
    void violation(String lock, String format, Object... values) {
        if (violation == null) {
            violation = new Event(scheduler.now(), lock, "VIOLATION: " + format, List.of(values));
            scheduler.stop();
        }
    }

    /** Returns the violation, followed by the last events that concern its lock. */
    Optional<String> report() {
        return Optional.ofNullable(violation).map(found -> {
            List<Event> related = events.stream()
                    .filter(event -> event.lock().isEmpty()
                            || found.lock().isEmpty()
                            || event.lock().equals(found.lock()))
                    .toList();
            return related.subList(Math.max(0, related.size() - SHOWN), related.size()).stream()
                    .map(Event::toString)
                    .collect(Collectors.joining("\n", found.toString().strip() + "\n", ""));
        });
    }

    List<String> lines() {
        return events.stream().map(Event::toString).toList();
    }

    long count(String formatPart) {
        return events.stream()
                .filter(event -> event.format().contains(formatPart))
                .count();
    }
}
