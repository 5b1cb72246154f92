package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.queue.QueueBackend;
import io.distributedlock.spi.queue.QueueBackend.Stored;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** The contract finds a backend that reads the clock of its own machine. */
class ClientClockTests {

    private static final class Backend extends QueueBackend {

        private final Map<String, Stored> records;
        private final Duration ahead;

        Backend(Map<String, Stored> records, Duration ahead) {
            super("lock-test", 1);
            this.records = records;
            this.ahead = ahead;
        }

        @Override
        public String description() {
            return "a map";
        }

        @Override
        protected Stored read(String name) {
            Stored stored = records.getOrDefault(name, new Stored(0, "", 0, 0));
            return new Stored(stored.version(), stored.queue(), stored.written(), now());
        }

        @Override
        protected OptionalLong write(Write write) {
            synchronized (records) {
                if (read(write.name()).version() != write.expected()) {
                    return OptionalLong.empty();
                }
                long now = now();
                records.put(write.name(), new Stored(write.version(), write.queue(), now, 0));
                return OptionalLong.of(now);
            }
        }

        private long now() {
            return (System.currentTimeMillis() + ahead.toMillis()) * 1000;
        }
    }

    private static final class Fixture implements BackendFixture {

        private final Map<String, Stored> records = new ConcurrentHashMap<>();
        private final LockBackend one = new Backend(records, Duration.ZERO);
        private final LockBackend two = new Backend(records, Duration.ZERO);
        private final boolean usesClientClock;

        Fixture(boolean usesClientClock) {
            this.usesClientClock = usesClientClock;
        }

        @Override
        public LockBackend one() {
            return one;
        }

        @Override
        public LockBackend two() {
            return two;
        }

        @Override
        public Optional<LockBackend> withClockAhead(Duration ahead) {
            return Optional.of(new Backend(records, usesClientClock ? ahead : Duration.ZERO));
        }

        @Override
        public void expire(String name) {
            two.forceRelease(name).join();
        }

        @Override
        public Collection<String> leftovers() {
            return List.of();
        }

        @Override
        public void close() {
            one.close();
            two.close();
        }
    }

    @SuppressWarnings("JUnitMethodInvoked") // the clause is what is tested
    private static void runClause(boolean usesClientClock) throws Exception {
        try (Fixture fixture = new Fixture(usesClientClock)) {
            Scene scene = new Scene(fixture);
            ExclusionClauses clauses = new ExclusionClauses(() -> scene) {};
            clauses.enter();
            clauses.ignoresTheClockOfAnInstance();
        }
    }

    @Test
    void backendWithTheClientsClockFails() {
        assertThatThrownBy(() -> runClause(true))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("Take all times from the store");
    }

    @Test
    void backendWithTheStoresClockPasses() {
        assertThatNoException().isThrownBy(() -> runClause(false));
    }
}
