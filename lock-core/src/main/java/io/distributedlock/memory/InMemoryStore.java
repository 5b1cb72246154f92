package io.distributedlock.memory;

import io.distributedlock.internal.Environment;
import io.distributedlock.internal.store.StoredNote;
import io.distributedlock.spi.queue.QueueBackend.Stored;
import io.distributedlock.spi.queue.QueueBackend.Write;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** The records of one store, its clock and its clients. */
final class InMemoryStore {

    final ScheduledExecutorService timer;
    final LongSupplier nanoTime;

    /** Keyed by instance name. */
    final Map<String, InMemoryLockBackend> clients = new ConcurrentHashMap<>();

    private final Map<String, Stored> locks = new HashMap<>();

    /** The notes that were written within the last hour, the oldest first. */
    private final Set<String> recentNotes = new LinkedHashSet<>();

    private final long startNanos;
    private final long startMicros = TimeUnit.MILLISECONDS.toMicros(Environment.SYSTEM.wallMillis());

    /** The shared record of all free locks, which keeps tokens increasing after a lock's own record is deleted. */
    private Stored free;

    InMemoryStore(ScheduledExecutorService timer, LongSupplier nanoTime) {
        this.timer = timer;
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
        this.free = new Stored(1, "0", startMicros, startMicros);
    }

    synchronized Stored read(String name) {
        Stored stored = locks.getOrDefault(name, free);
        return new Stored(stored.version(), stored.queue(), stored.written(), micros());
    }

    synchronized OptionalLong write(Write write) {
        if (locks.getOrDefault(write.name(), free).version() != write.expected()) {
            return OptionalLong.empty();
        }
        long now = micros();
        Stored stored = new Stored(write.version(), write.queue(), now, now);
        recentNotes.remove(write.name());
        if (stored.isFree()) {
            locks.remove(write.name());
            long lastToken = Math.max(free.lastToken(), stored.lastToken());
            free = new Stored(write.version(), Long.toString(lastToken), now, now);
        } else {
            locks.put(write.name(), stored);
            if (isNote(write.name())) {
                recentNotes.add(write.name());
            }
        }
        deleteExpiredNotes(now);
        return OptionalLong.of(now);
    }

    private void deleteExpiredNotes(long now) {
        for (Iterator<String> names = recentNotes.iterator(); names.hasNext(); ) {
            String name = names.next();
            Stored note = read(name);
            if (now - note.written() < StoredNote.KEPT_WITHOUT_TEXT.toNanos() / 1000) {
                return;
            }
            names.remove();
            if (note.isFree()) {
                locks.remove(name);
            }
        }
    }

    /** Returns the names of locks, excluding the records of notes. */
    synchronized Set<String> names() {
        return locks.keySet().stream().filter(name -> !isNote(name)).collect(Collectors.toUnmodifiableSet());
    }

    private static boolean isNote(String name) {
        return name.indexOf('\n') >= 0;
    }

    private long micros() {
        return startMicros + (nanoTime.getAsLong() - startNanos) / 1000;
    }
}
