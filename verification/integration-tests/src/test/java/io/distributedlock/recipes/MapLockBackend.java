package io.distributedlock.recipes;

import io.distributedlock.spi.queue.QueueBackend;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentMap;

/** Locks in a map that several instances share. The comments show what a database would do instead. */
class MapLockBackend extends QueueBackend {

    private static final Stored NOTHING = new Stored(0, "", 0, 0);

    private final ConcurrentMap<String, Stored> locks;
    private final String namespace;

    MapLockBackend(ConcurrentMap<String, Stored> locks, String namespace) {
        super("lock-map", 2); // two threads: read() and write() may block
        this.locks = locks;
        this.namespace = namespace;
    }

    @Override
    public String description() {
        return "a map of this JVM"; // for messages: which store at which address
    }

    // select version, queue, written, <clock> from locks where name = ?
    // NOTHING if there is no such row.
    @Override
    protected Stored read(String name) {
        Stored lock = locks.getOrDefault(namespace + ":" + name, NOTHING);
        return new Stored(lock.version(), lock.queue(), lock.written(), clock());
    }

    // If expected() is 0:  insert into locks (name, version, queue, written) values (?, ?, ?, <clock>)
    // otherwise:           update locks set version = ?, queue = ?, written = <clock>
    //                      where name = ? and version = <expected>
    // Returns the new value of "written"; empty if the row exists already, or no row was changed.
    @Override
    protected OptionalLong write(Write write) {
        Stored after = locks.compute(namespace + ":" + write.name(), (_, before) -> {
            long version = before == null ? 0 : before.version();
            return version == write.expected() ? new Stored(write.version(), write.queue(), clock(), 0) : before;
        });
        boolean written = after != null && after.version() == write.version();
        return written ? OptionalLong.of(after.written()) : OptionalLong.empty();
    }

    // The clock of the database, in microseconds: one clock for all instances.
    private static long clock() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }
}
