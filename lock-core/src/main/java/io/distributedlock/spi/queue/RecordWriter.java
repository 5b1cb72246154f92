package io.distributedlock.spi.queue;

import io.distributedlock.spi.queue.QueueBackend.Stored;
import io.distributedlock.spi.queue.QueueBackend.Write;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * Applies changes to the records of one stripe, with one request for all their reads and one for all their writes.
 * Not thread-safe.
 *
 * <p>The store keeps one record for each lock: its queue of claims, and a version. It knows nothing about locks, and
 * only replaces a record if the version is still the expected one. So this instance computes the new queue from the
 * record that it knows, and writes it on that condition. If another instance was faster, the write fails without
 * effect, and the change stays open for the caller to try again.
 *
 * <p>Usually nobody else has touched a record since this instance last saw it. {@link #writeFromCache} therefore skips
 * the read and writes from the cached record, or from an empty one. That is safe, because an outdated record has an
 * outdated version. But only a write checks the version, so a change that finds nothing to write must not trust the
 * cache. It goes to {@link #readAndWrite}, like those whose write has failed. If a write gets no reply, it may have
 * been applied, and its changes are told so.
 */
final class RecordWriter {

    /** Exceeds the default limit of locks per call, because an uncached lock needs a read before each write. */
    private static final int CACHED_LOCKS = 16_384;

    /** The record of a lock with a long queue has probably changed after this time. */
    private static final long FRESH_NANOS = Duration.ofMillis(20).toNanos();

    private static final Stored NOTHING = new Stored(0, "", 0, 0);

    /** All instances write in this order, so that their batches cannot deadlock. */
    private static final Comparator<QueueChange> BY_NAME = Comparator.comparing(change -> change.name);

    /**
     * The record of a lock as this instance last saw it, and when. Usually no other instance has changed it since.
     *
     * @param mayExpire whether the store read its clock after this version was written. A single read does not prove
     *     that: MongoDB and MySQL read the clock first. If it is set back before they read the record, a new claim
     *     looks expired
     */
    private record Known(Stored stored, long nanos, boolean mayExpire) {

        /** Estimates the store's clock. The result lags by the time that the reply took. */
        long storeTime(long nanosNow) {
            return stored.now() + (nanosNow - nanos) / 1000;
        }
    }

    private final QueueBackend backend;

    private final Map<String, Known> known = new LinkedHashMap<>(16, 0.75f, true) {

        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Known> eldest) {
            return size() > CACHED_LOCKS;
        }
    };

    /** When the store last replied; {@code null} if it never has. */
    private volatile @Nullable Long repliedNanos;

    RecordWriter(QueueBackend backend) {
        this.backend = backend;
    }

    /** Whether the store has replied within this time. May be called by any thread. */
    boolean hasRepliedWithin(Duration time) {
        Long replied = repliedNanos;
        return replied != null && backend.nanoTime() - replied < time.toNanos();
    }

    /**
     * Writes optimistically from the cache. If the cached lock is taken, it has to be read: another instance may have
     * released it.
     */
    void writeFromCache(List<QueueChange> changes) throws Exception {
        long now = backend.nanoTime();
        SortedMap<QueueChange, Write> writes = new TreeMap<>(BY_NAME);
        for (QueueChange change : changes) {
            Known last = known.getOrDefault(change.name, new Known(NOTHING, now, false));
            Write write = change.applyTo(last.stored(), last.storeTime(now), last.mayExpire());
            if (write != null && (now - last.nanos() < FRESH_NANOS || !change.canYield())) {
                writes.put(change, write);
            }
        }
        write(writes);
    }

    /** Reads the records, and writes those that the changes modify. */
    void readAndWrite(List<QueueChange> changes) throws Exception {
        long sent = backend.nanoTime();
        Iterator<Stored> records = read(changes).iterator();
        SortedMap<QueueChange, Write> writes = new TreeMap<>(BY_NAME);
        for (QueueChange change : changes) {
            Stored stored = records.next();
            Known before = known.get(change.name);
            boolean mayExpire = before != null && before.stored().version() == stored.version();
            known.put(change.name, new Known(stored, backend.nanoTime(), mayExpire));
            if (change.isLocked(stored)) {
                continue;
            }
            Write write = change.applyTo(stored, stored.now(), mayExpire);
            if (write != null) {
                writes.put(change, write);
            } else if (change.state() != QueueChange.State.NEEDS_SECOND_READ) {
                change.unchanged(stored.now(), sent);
            }
        }
        write(writes);
        for (QueueChange change : writes.keySet()) {
            if (change.isOpen() && change.canYield()) {
                change.yieldAfter(backend.nanoTime() - sent);
            }
        }
    }

    private List<Stored> read(List<QueueChange> changes) throws Exception {
        List<Stored> records = changes.size() == 1
                ? List.of(backend.read(changes.getFirst().name))
                : backend.readBatch(changes.stream().map(change -> change.name).toList());
        repliedNanos = backend.nanoTime();
        return records;
    }

    private void write(SortedMap<QueueChange, Write> writes) throws Exception {
        if (writes.isEmpty()) {
            return;
        }
        long sent = backend.nanoTime();
        List<WriteResult> replies = send(writes);
        try {
            Iterator<WriteResult> results = replies.iterator();
            repliedNanos = backend.nanoTime();
            writes.forEach((change, write) -> replied(change, write, results.next(), sent));
        } catch (Throwable unprocessed) {
            writes.keySet().forEach(QueueChange::mayBeWritten);
            throw unprocessed;
        }
    }

    private List<WriteResult> send(SortedMap<QueueChange, Write> writes) throws Exception {
        List<Write> all = List.copyOf(writes.values());
        try {
            return all.size() == 1 ? List.of(WriteResult.of(backend.write(all.getFirst()))) : backend.writeBatch(all);
        } catch (CancellationException notSent) {
            if (all.size() > 1 && !backend.supportsBatches()) {
                writes.keySet().forEach(QueueChange::mayBeWritten); // earlier writes of the batch may have been sent
            } else {
                writes.keySet().forEach(QueueChange::notSent);
            }
            throw notSent.getCause() instanceof Exception cause ? cause : notSent;
        } catch (Throwable lost) {
            writes.keySet().forEach(QueueChange::mayBeWritten);
            throw lost;
        }
    }

    private void replied(QueueChange change, Write write, WriteResult result, long sent) {
        if (result.status() == WriteResult.Status.WRITTEN) {
            Stored stored = new Stored(write.version(), write.queue(), result.time(), result.time());
            known.put(change.name, new Known(stored, backend.nanoTime(), true));
            change.written(write.queue(), result.time(), sent);
        } else if (result.status() == WriteResult.Status.SKIPPED) {
            change.skip();
        } else {
            if (!change.canYield()) { // a cached long queue prevents further optimistic writes
                known.remove(change.name);
            }
            change.notWritten(write, result.status());
        }
    }
}
