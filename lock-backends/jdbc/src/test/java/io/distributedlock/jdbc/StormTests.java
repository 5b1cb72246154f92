package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.testkit.HistoryChecker;
import io.distributedlock.testkit.HistoryChecker.Hold;
import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import io.distributedlock.testserver.TcpProxy;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Instances take a few locks while replies are lost, connections break, and the server is killed and restarted.
 * Some holds last long enough to be renewed or to expire.
 * {@code -Dstorm.seconds} sets the duration, and {@code -Dstorm.seed} the seed.
 */
@Tag("faults")
@Tag("stores")
@Isolated("kills servers, which need CPU time to restart")
class StormTests {

    abstract static class Contract {

        private static final int SECONDS = Integer.getInteger("storm.seconds", 20);
        private static final int INSTANCES = 3;
        private static final int THREADS = 4;
        private static final int NAMES = 5;
        private static final Duration LEASE = Duration.ofSeconds(4);

        private static final int ONE_LONG_HOLD_IN = 50;

        private final HistoryChecker history = new HistoryChecker();
        private final long seed = Long.getLong("storm.seed", 1);
        private final Random random = new Random(seed);
        private volatile boolean done;

        abstract TestDatabase database();

        abstract void killServer();

        abstract void startServer() throws Exception;

        /** One application instance with a separate network path. */
        private final class Instance implements AutoCloseable {

            private final TcpProxy network;
            private final JdbcLockBackend backend;
            private final LockEngine locks;
            private final List<Thread> workers;

            Instance() throws Exception {
                URI server = URI.create(database().url().substring("jdbc:".length()));
                network = new TcpProxy(server.getPort());
                String url = database().url().replace(server.getAuthority(), network.address());
                backend = new JdbcLockBackend(new TestDatabase(url), "storm", TestDatabase.TABLE);
                locks = LockEngine.builder(backend)
                        .leaseTime(LEASE)
                        .waitTime(Duration.ofSeconds(2))
                        .build();
                workers = IntStream.range(0, THREADS)
                        .mapToObj(i -> new Random(random.nextLong()))
                        .map(choices -> new Thread(() -> work(choices)))
                        .toList();
                workers.forEach(Thread::start);
            }

            private void work(Random choices) {
                while (!done) {
                    String name = "name-" + choices.nextInt(NAMES);
                    try (Lease lease = locks.acquire(LockRequest.of(name))) {
                        long longest = choices.nextInt(ONE_LONG_HOLD_IN) == 0 ? LEASE.toNanos() : 2_000_000;
                        long end = System.nanoTime() + choices.nextLong(longest);
                        hold(name, lease, () -> !done && System.nanoTime() - end < 0);
                    } catch (LockException refused) {
                        LockSupport.parkNanos(1_000_000);
                    }
                }
            }

            /**
             * Holds a lock until it has been renewed, then loses the network while the other instances compete for the
             * lock.
             */
            void holdUntilExpiry() {
                try (Lease lease = locks.acquire(LockRequest.of("name-0").waitTime(Duration.ofMinutes(1)))) {
                    long renewed = System.nanoTime() + LEASE.toNanos() / 2;
                    hold("name-0", lease, () -> {
                        if (System.nanoTime() - renewed > 0) {
                            network.goDown();
                        }
                        return true;
                    });
                } finally {
                    network.restore();
                }
            }

            /** Records how long the holder could rely on the lease: up to its last known deadline if it is lost. */
            private void hold(String name, Lease lease, BooleanSupplier goOn) {
                long from = System.nanoTime();
                long deadline = from;
                do {
                    long now = System.nanoTime();
                    Duration remaining = lease.remaining();
                    if (!lease.isHeld()) {
                        break;
                    }
                    deadline = now + remaining.toNanos();
                    LockSupport.parkNanos(1_000_000);
                } while (goOn.getAsBoolean());
                if (deadline != from) {
                    long length = Math.min(System.nanoTime() - from, deadline - from);
                    history.record(new Hold(name, lease.fencingToken(), from, from + length));
                }
            }

            void awaitEnd() throws InterruptedException, TimeoutException {
                for (Thread worker : workers) {
                    worker.join(Duration.ofMinutes(1).toMillis());
                    if (worker.isAlive()) {
                        throw new TimeoutException("A worker did not end");
                    }
                }
            }

            @Override
            public void close() throws Exception {
                locks.close();
                backend.close();
                network.close();
            }
        }

        @Test
        @Timeout(value = 10, unit = TimeUnit.MINUTES)
        void holdersNeverOverlapAndNoLockOutlivesItsLease() throws Exception {
            database().createTable();
            List<Instance> instances = new ArrayList<>();
            for (int i = 0; i < INSTANCES; i++) {
                instances.add(new Instance());
            }
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
            try {
                instances.get(0).holdUntilExpiry();
                while (System.nanoTime() - end < 0) {
                    strike(instances.get(random.nextInt(INSTANCES)));
                    pass(Duration.ofMillis(200 + random.nextInt(1_500)));
                }
                done = true;
                for (Instance instance : instances) {
                    instance.awaitEnd();
                }
                awaitFreeLocks();
            } finally {
                done = true;
                history.verify(); // a violation takes precedence over a timeout
            }

            assertThat(history.size()).as("holds, seed %d", seed).isGreaterThan(100);
            System.out.println(history.size() + " holds, seed " + seed);
            for (Instance instance : instances) {
                instance.close();
            }
        }

        private void strike(Instance instance) throws Exception {
            switch (random.nextInt(5)) {
                case 0, 1 -> instance.network.loseReplies();
                case 2, 3 -> instance.network.cut();
                default -> {
                    killServer();
                    startServer();
                }
            }
        }

        private void awaitFreeLocks() {
            try (Client client = Client.of(database(), "storm")) {
                for (int i = 0; i < NAMES; i++) {
                    String name = "name-" + i;
                    await().atMost(LEASE.multipliedBy(2))
                            .until(() -> client.tryAcquire(name).isPresent());
                }
            }
        }

        /** Sleeps, because there is no event to wait for. */
        private static void pass(Duration time) {
            await().timeout(time.plusSeconds(10)).pollDelay(time).until(() -> true);
        }
    }

    @Nested
    class OnPostgres extends Contract {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.own();

        @Override
        TestDatabase database() {
            return new TestDatabase(postgres.url());
        }

        @Override
        void killServer() {
            postgres.kill();
        }

        @Override
        void startServer() throws IOException {
            postgres.start();
        }
    }

    @Nested
    class OnMariaDb extends Contract {

        @RegisterExtension
        static final MariaDbServerExtension mariaDb = MariaDbServerExtension.own();

        @Override
        TestDatabase database() {
            return new TestDatabase(mariaDb.url());
        }

        @Override
        void killServer() {
            mariaDb.kill();
        }

        @Override
        void startServer() throws IOException {
            mariaDb.start();
        }
    }
}
