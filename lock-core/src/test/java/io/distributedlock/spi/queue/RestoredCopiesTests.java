package io.distributedlock.spi.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.HolderInfo;
import io.distributedlock.internal.Environment;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.queue.QueueBackend.Stored;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Processes that are restored from one snapshot draw the same random numbers. */
class RestoredCopiesTests {

    private final Map<String, Stored> records = new ConcurrentHashMap<>();
    private final AtomicLong micros = new AtomicLong(1_800_000_000_000_000L);
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stop() {
        thread.shutdownNow();
    }

    /** The first copy remembers the lock as free, with its second version. The other's second attempt gets the lock. */
    @Test
    void copiesExcludeEachOther() throws Exception {
        try (Copy first = new Copy();
                Copy second = new Copy()) {
            LockGrant earlier = first.tryLock("order").orElseThrow();
            first.release(earlier.claim(), Duration.ZERO).get(30, TimeUnit.SECONDS);
            assertThat(second.tryLock("order")).isPresent();

            assertThat(first.tryLock("order")).isEmpty();
        }
    }

    private record Restored(RandomGenerator random) implements Environment {

        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public long wallMillis() {
            return 0;
        }

        @Override
        public UUID newId() {
            return SYSTEM.newId();
        }

        @Override
        public void park(long nanos) {}
    }

    private final class Copy extends QueueBackend {

        Copy() {
            super(thread, new Restored(new Random(1)), List.of(thread));
        }

        Optional<LockGrant> tryLock(String name) throws Exception {
            HolderInfo info = new HolderInfo("shop", "host:1", "main");
            return acquire(LockClaim.exclusive(name, UUID.randomUUID().toString(), Duration.ofMinutes(10), info))
                    .get(30, TimeUnit.SECONDS);
        }

        @Override
        protected Stored read(String name) {
            Stored found = records.getOrDefault(name, new Stored(0, "", 0, 0));
            return new Stored(found.version(), found.queue(), found.written(), micros.addAndGet(1000));
        }

        @Override
        protected OptionalLong write(Write write) {
            Stored found = read(write.name());
            if (found.version() != write.expected()) {
                return OptionalLong.empty();
            }
            records.put(write.name(), new Stored(write.version(), write.queue(), found.now(), found.now()));
            return OptionalLong.of(found.now());
        }

        @Override
        public String description() {
            return "a map";
        }
    }
}
