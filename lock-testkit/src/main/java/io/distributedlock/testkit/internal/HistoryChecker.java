package io.distributedlock.testkit.internal;

import io.distributedlock.spi.LockGrant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Records who held which lock when, and detects violations: two concurrent holders, or a fencing token that is not
 * greater than the previous one. Thread-safe, within one JVM.
 *
 * <p>Record a grant <em>after</em> it is known and its end <em>before</em> the release is sent: then a correct backend
 * never fails the check, however slow the threads are.
 */
public final class HistoryChecker {

    /**
     * The interval during which one holder held a lock.
     *
     * @param name the lock
     * @param token fencing token of the grant
     * @param from {@code nanoTime} reading after the grant was known
     * @param to {@code nanoTime} reading before the lock was released, or the end of the lease if that was earlier
     */
    public record Hold(String name, long token, long from, long to) {}

    private final ConcurrentLinkedQueue<Hold> holds = new ConcurrentLinkedQueue<>();

    /** Creates an empty history. */
    public HistoryChecker() {}

    /**
     * Runs a critical section and records it.
     *
     * @param grant the grant that the store has just made
     * @param section the critical section; release the lock after this method returns
     */
    public void held(LockGrant grant, Runnable section) {
        long from = System.nanoTime();
        try {
            section.run();
        } finally {
            record(new Hold(grant.claim().name(), grant.token(), from, System.nanoTime()));
        }
    }

    /**
     * Records the interval of one holder.
     *
     * @param hold the interval; see {@link Hold} for when to read the clock
     */
    public void record(Hold hold) {
        holds.add(hold);
    }

    /**
     * Returns the size of the history.
     *
     * @return the number of holds across all locks
     */
    public int size() {
        return holds.size();
    }

    /**
     * Finds concurrent holders, and tokens that do not increase over time.
     *
     * @return one sentence per violation; empty if there is none
     */
    public List<String> violations() {
        Map<String, List<Hold>> byName = new TreeMap<>();
        holds.forEach(hold ->
                byName.computeIfAbsent(hold.name(), _ -> new ArrayList<>()).add(hold));
        List<String> found = new ArrayList<>();
        byName.values().forEach(history -> check(history, found));
        return found;
    }

    /**
     * Fails if there is a violation.
     *
     * @throws AssertionError with all findings
     */
    public void verify() {
        List<String> found = violations();
        if (!found.isEmpty()) {
            throw new AssertionError(String.join(System.lineSeparator(), found));
        }
    }

    private static void check(List<Hold> history, List<String> found) {
        // Readings may be negative and may overflow: compare differences only.
        long origin = history.getFirst().from();
        history.sort(Comparator.comparingLong(hold -> hold.from() - origin));
        Hold longest = history.getFirst();
        for (int i = 1; i < history.size(); i++) {
            Hold previous = history.get(i - 1);
            Hold next = history.get(i);
            if (next.from() - longest.to() < 0) {
                found.add("Lock '%s' had two holders for at least %s ns: token %s was granted while token %s was held"
                        .formatted(
                                next.name(),
                                Math.min(longest.to() - next.from(), next.to() - next.from()),
                                next.token(),
                                longest.token()));
            }
            if (next.token() <= previous.token()) {
                found.add("Token %s of lock '%s' was granted after token %s"
                        .formatted(next.token(), next.name(), previous.token()));
            }
            if (next.to() - longest.to() > 0) {
                longest = next;
            }
        }
    }
}
