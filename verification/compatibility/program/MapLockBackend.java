package program;

import io.distributedlock.spi.queue.QueueBackend;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/** A custom backend that keeps its locks in a map. */
class MapLockBackend extends QueueBackend {

    private static final Stored NOTHING = new Stored(0, "", 0, 0);

    private final ConcurrentMap<String, Stored> locks = new ConcurrentHashMap<>();

    MapLockBackend() {
        super("lock-map", 2);
    }

    @Override
    public String description() {
        return "a map of this JVM";
    }

    @Override
    protected Stored read(String name) {
        Stored lock = locks.getOrDefault(name, NOTHING);
        return new Stored(lock.version(), lock.queue(), lock.written(), clock());
    }

    @Override
    protected OptionalLong write(Write write) {
        Stored after = locks.compute(write.name(), (name, before) -> {
            long version = before == null ? 0 : before.version();
            return version == write.expected() ? new Stored(write.version(), write.queue(), clock(), 0) : before;
        });
        return after.version() == write.version() ? OptionalLong.of(after.written()) : OptionalLong.empty();
    }

    private static long clock() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }
}
