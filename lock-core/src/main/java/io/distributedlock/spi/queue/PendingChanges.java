package io.distributedlock.spi.queue;

import io.distributedlock.spi.queue.QueueChange.PendingStep;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The steps that wait in one stripe, and the order in which they form batches. Renewals go first, because leases depend
 * on them. Single requests and those of calls with several locks take turns, so that a large call delays neither.
 */
final class PendingChanges {

    /** The maximum number of locks in a batch. */
    static final int BATCH_SIZE = 200;

    private static final int MAX_SUSPECTS = 10_000;

    /** The waiting steps of one lock. */
    static final class Entry {

        private final String name;
        private final List<PendingStep<?>> steps = new ArrayList<>(1);
        private boolean taken;

        private Entry(String name) {
            this.name = name;
        }
    }

    /** Changes that run together. */
    record Batch(List<QueueChange> changes, boolean renews) {}

    private final QueueBackend backend;
    private final Map<String, Entry> entries = new HashMap<>();
    private final Deque<List<String>> renewals = new ArrayDeque<>();

    /** The entries that are due, in order of arrival. Others wait for their renewal's batch, or for a retry. */
    private final Set<Entry> singles = new LinkedHashSet<>();

    private final Set<Entry> grouped = new LinkedHashSet<>();
    private boolean singlesGoFirst;

    /** Locks of a failed batch. Each runs alone until it has succeeded, so that one bad record fails only one batch. */
    private final SequencedSet<String> suspects = new LinkedHashSet<>();

    /** How many changes of each lock have been taken and not finished. */
    private final Map<String, Integer> running = new HashMap<>();

    PendingChanges(QueueBackend backend) {
        this.backend = backend;
    }

    /** Adds a step that is due now. */
    synchronized Entry add(String name, PendingStep<?> step, boolean ofGroup) {
        Entry entry = entries.computeIfAbsent(name, Entry::new);
        entry.steps.add(step);
        (ofGroup ? grouped : singles).add(entry);
        return entry;
    }

    /** Adds a step for the next {@link #renew} of its lock. */
    synchronized void addRenewal(String name, PendingStep<?> step) {
        entries.computeIfAbsent(name, Entry::new).steps.add(step);
    }

    synchronized void renew(List<String> names) {
        renewals.add(names);
    }

    /** Puts steps back, ahead of those that have arrived since. They run at the latest after {@link #makeDue}. */
    synchronized Entry putBack(String name, List<PendingStep<?>> steps) {
        Entry entry = entries.computeIfAbsent(name, Entry::new);
        entry.steps.addAll(0, steps);
        return entry;
    }

    synchronized void makeDue(Entry entry) {
        if (!entry.taken) {
            singles.add(entry);
        }
    }

    synchronized void suspect(String name) {
        suspects.remove(name); // the latest one goes last
        if (suspects.add(name) && suspects.size() > MAX_SUSPECTS) {
            suspects.removeFirst();
        }
    }

    synchronized void finished(QueueChange change) {
        running.computeIfPresent(change.name, (_, count) -> count == 1 ? null : count - 1);
        change.isFinished = true;
        if (change.state() == QueueChange.State.DONE) {
            suspects.remove(change.name);
        }
    }

    /** Whether a step of this lock waits for its turn, or is running. */
    synchronized boolean isBusyWith(String name) {
        Entry entry = entries.get(name);
        return running.containsKey(name) || (entry != null && (singles.contains(entry) || grouped.contains(entry)));
    }

    /**
     * Takes the next batch.
     *
     * @param until the due entry that the caller has to get taken; {@code null} to take only renewals
     * @param taken an empty list that receives the changes, so that the caller can fail them if this method throws
     * @return {@code null} if no renewal is left, and that entry has been taken
     */
    synchronized @Nullable Batch next(@Nullable Entry until, List<QueueChange> taken) {
        if (!renewals.isEmpty()) {
            takeRenewals(taken);
            return new Batch(taken, true);
        }
        if (until == null || until.taken) {
            return null;
        }
        singlesGoFirst = grouped.isEmpty() || (!singles.isEmpty() && !singlesGoFirst);
        Entry first = (singlesGoFirst ? singles : grouped).iterator().next();
        Set<Entry> batch = new LinkedHashSet<>(List.of(first));
        if (backend.supportsBatches() && canJoin(first)) {
            fill(batch, singlesGoFirst ? singles : grouped);
            fill(batch, singlesGoFirst ? grouped : singles);
        }
        batch.forEach(entry -> take(entry, taken));
        return new Batch(taken, false);
    }

    private void fill(Set<Entry> batch, Set<Entry> due) {
        for (Iterator<Entry> all = due.iterator(); all.hasNext() && batch.size() < BATCH_SIZE; ) {
            Entry entry = all.next();
            if (canJoin(entry)) {
                batch.add(entry);
            }
        }
    }

    private boolean canJoin(Entry entry) {
        return !suspects.contains(entry.name) && canShareAWrite(entry);
    }

    /** Without support for batches, a backend may report a successful write of a renewal's batch as refused. */
    private boolean canShareAWrite(Entry entry) {
        boolean batches = backend.supportsBatches();
        for (PendingStep<?> step : entry.steps) {
            if (batches ? !step.canRepeat() : !step.isIdempotent()) {
                return false;
            }
        }
        return true;
    }

    private boolean canRenewWithOthers(Entry entry) {
        return backend.supportsBatches() ? canShareAWrite(entry) : canJoin(entry);
    }

    private void takeRenewals(List<QueueChange> taken) {
        List<String> names = renewals.element();
        Set<String> alone = new LinkedHashSet<>();
        for (String name : names) {
            Entry entry = entries.get(name);
            if (entry != null && (names.size() == 1 || canRenewWithOthers(entry))) {
                take(entry, taken);
            } else if (entry != null) {
                alone.add(name);
            }
        }
        renewals.remove(); // only now, so that an error leaves the remaining locks to abandon()
        if (!alone.isEmpty() && !backend.supportsBatches()) {
            Deque<String> latestFirst = new ArrayDeque<>();
            suspects.stream().filter(alone::remove).forEach(latestFirst::addFirst);
            latestFirst.forEach(name -> renewals.addFirst(List.of(name)));
        }
        alone.forEach(name -> renewals.addFirst(List.of(name)));
    }

    /** Takes the renewals of suspects that are next in turn. */
    synchronized List<QueueChange> takeSuspectRenewals() {
        List<QueueChange> changes = new ArrayList<>();
        while (!renewals.isEmpty()
                && renewals.element().size() == 1
                && isSuspectRenewal(renewals.element().getFirst())) {
            takeRenewals(changes);
        }
        return changes;
    }

    private boolean isSuspectRenewal(String name) {
        Entry entry = entries.get(name);
        return suspects.contains(name) && (entry == null || canShareAWrite(entry));
    }

    private void take(Entry entry, List<QueueChange> taken) {
        taken.add(new QueueChange(backend, entry.name, entry.steps));
        entry.taken = true;
        entries.remove(entry.name);
        singles.remove(entry);
        grouped.remove(entry);
        running.merge(entry.name, 1, Integer::sum);
    }

    /** Takes all renewals and this entry, which can no longer run. */
    synchronized List<QueueChange> abandon(@Nullable Entry entry) {
        List<QueueChange> changes = new ArrayList<>();
        while (!renewals.isEmpty()) {
            takeRenewals(changes);
        }
        if (entry != null && !entry.taken) {
            take(entry, changes);
        }
        return changes;
    }
}
