package io.distributedlock.testserver.storm;

import static java.util.Comparator.comparingLong;
import static java.util.stream.Collectors.groupingBy;

import io.distributedlock.testserver.storm.History.Hold;
import io.distributedlock.testserver.storm.History.Kind;
import io.distributedlock.testserver.storm.History.NoteAccess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the safety violations in a history. It uses no code of the library, and slowness cannot cause a finding. */
final class Checker {

    static final int PERMITS = 3;

    /**
     * The time from the start of a lossy failover until one lease after its end, when the last lease that the former
     * primary granted has expired. It excuses the loss of notes across it, and some conflicts of holds that begin
     * within it.
     *
     * @param unaware the processes that could not pause their claims, one of which must be part of the conflict
     */
    record Loss(long from, long until, Set<String> unaware) {

        boolean overlaps(long start, long end) {
            return start <= until && from <= end;
        }
    }

    private final List<Loss> losses;
    private final List<String> violations = new ArrayList<>();

    private Checker(List<Loss> losses) {
        this.losses = losses;
    }

    static List<String> violations(History history, List<Loss> losses) {
        Checker checker = new Checker(losses);
        history.errors().forEach(error -> checker.violations.add("Unexpected exception in " + error));
        for (List<Hold> holds : history.holds().stream()
                .sorted(comparingLong(Hold::from))
                .collect(groupingBy(Hold::lock))
                .values()) {
            checker.checkExclusion(holds);
            checker.checkTokens(holds);
        }
        history.notes().stream()
                .sorted(comparingLong(NoteAccess::token))
                .collect(groupingBy(NoteAccess::lock))
                .values()
                .forEach(checker::checkNotes);
        return checker.violations;
    }

    private void checkExclusion(List<Hold> holds) {
        List<Hold> open = new ArrayList<>();
        for (Hold hold : holds) {
            open.removeIf(other -> other.until() <= hold.from());
            for (Hold other : open) {
                if (hold.kind() == Kind.EXCLUSIVE || other.kind() == Kind.EXCLUSIVE) {
                    report("Overlap", hold, List.of(other));
                }
            }
            if (hold.kind() == Kind.PERMIT && open.size() >= PERMITS) {
                report("Surplus permit", hold, open);
            }
            open.add(hold);
        }
    }

    /** Tokens are unique, and increase except from one shared holder to another. */
    private void checkTokens(List<Hold> holds) {
        Map<Long, Hold> byToken = new HashMap<>();
        Hold greatest = null;
        Hold lastExclusive = null;
        for (Hold hold : holds) {
            Hold same = byToken.put(hold.token(), hold);
            Hold lowerBound = hold.kind() == Kind.EXCLUSIVE ? greatest : lastExclusive;
            if (same != null) {
                report("Repeated token", hold, List.of(same));
            } else if (lowerBound != null && hold.token() < lowerBound.token()) {
                report("Decreasing token", hold, List.of(lowerBound));
            }
            if (greatest == null || hold.token() > greatest.token()) {
                greatest = hold;
            }
            if (hold.kind() == Kind.EXCLUSIVE) {
                lastExclusive = hold;
            }
        }
    }

    /** A read makes the store reject the writes of earlier holders, so it must see all that the store ever confirms. */
    private void checkNotes(List<NoteAccess> accesses) {
        NoteAccess writer = null;
        for (NoteAccess reader : accesses) {
            if (writer != null && reader.read() < writer.token() && !isLossBetween(writer.readAt(), reader.readAt())) {
                violations.add("Lost note: " + reader + " after " + writer);
            }
            if (reader.written()) {
                writer = reader;
            }
        }
    }

    private void report(String violation, Hold hold, List<Hold> earlier) {
        boolean isExcused = losses.stream()
                .filter(loss -> loss.overlaps(hold.from(), hold.from()))
                .flatMap(loss -> loss.unaware().stream())
                .anyMatch(process -> process.equals(hold.process())
                        || earlier.stream().map(Hold::process).anyMatch(process::equals));
        if (!isExcused) {
            violations.add(violation + ": " + hold + " after " + earlier);
        }
    }

    private boolean isLossBetween(long from, long until) {
        return losses.stream().anyMatch(loss -> loss.overlaps(from, until));
    }
}
