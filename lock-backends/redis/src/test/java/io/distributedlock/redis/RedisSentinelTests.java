package io.distributedlock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.testkit.internal.HistoryChecker;
import io.distributedlock.testserver.RedisSentinelExtension;
import io.lettuce.core.RedisException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sentinels replace the primary while instances lock and unlock. */
@Tag("topologies")
class RedisSentinelTests extends ClosingTests {

    @RegisterExtension
    static final RedisSentinelExtension SERVERS = new RedisSentinelExtension();

    private static final int REPLICAS = 2;
    private static final Duration LEASE = Duration.ofSeconds(15);

    /**
     * Also covers a lock that was released while its server was unreachable, and is free only when its lease expires.
     */
    private static final Duration FAILOVER = Duration.ofMinutes(3);

    /** How the primary is lost. */
    enum Loss {
        CRASH {
            @Override
            void begin(int primary) {
                SERVERS.kill(primary);
            }

            @Override
            void end(int primary) {
                SERVERS.start(primary);
            }
        },

        /** The instances still reach the old primary. */
        PARTITION {
            @Override
            void begin(int primary) throws IOException {
                SERVERS.isolate(primary);
            }

            @Override
            void end(int primary) throws IOException {
                SERVERS.rejoin(primary);
            }
        };

        abstract void begin(int primary) throws IOException;

        abstract void end(int primary) throws IOException;
    }

    private final HistoryChecker history = new HistoryChecker();
    private int primary;
    private Redis redis;
    private ExecutorService threads;

    @BeforeEach
    void connect() {
        primary = SERVERS.awaitPrimary(REPLICAS);
        redis = closedAfterTheTest(new Redis(SERVERS.uri()));
        threads = Executors.newCachedThreadPool();
        closedAfterTheTest(threads::shutdownNow);
    }

    /** Returns one engine with a dedicated client, and one with the application's. */
    private List<LockEngine> instances() {
        return Stream.of(redis.backend(), redis.backendOfApplication())
                .map(this::closedAfterTheTest)
                .map(backend -> closedAfterTheTest(LockEngine.builder(backend).build()))
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void noLockInUseIsLostIfAllReplicasConfirmGrants(Loss loss) throws IOException {
        redis.minReplicaAcks(REPLICAS);
        List<LockEngine> instances = instances();
        List<Lease> leases = IntStream.range(0, 20)
                .mapToObj(i -> instances.get(i % 2).acquire(request("long-" + i)))
                .toList();
        List<Caller> callers = IntStream.range(0, 6)
                .mapToObj(i -> new Caller(instances.get(i % 2), "hot-" + i % 3))
                .toList();
        int next;
        try {
            awaitFurtherGrants(callers);

            loss.begin(primary);
            next = SERVERS.awaitPrimary(REPLICAS - 1);
            loss.end(primary);

            awaitFurtherGrants(callers);
            callers.forEach(Caller::end);
        } finally {
            history.verify(); // a violation takes precedence over a timeout
        }

        assertThat(next).isNotEqualTo(primary);
        assertThat(leases).allMatch(Lease::isHeld);
        try (Redis there = redis.at(SERVERS.uri(next))) {
            assertThat(leases)
                    .allSatisfy(lease ->
                            assertThat(there.stored.holderOf(lease.name())).contains(lease.holder()));
        }
    }

    @ParameterizedTest
    @EnumSource
    void callersGoOnAtTheNextPrimaryWithGreaterTokens(Loss loss) throws IOException {
        List<Caller> callers =
                instances().stream().map(instance -> new Caller(instance, "a")).toList();
        awaitFurtherGrants(callers);

        loss.begin(primary);
        try (Redis there = redis.at(SERVERS.uri(SERVERS.awaitPrimary(REPLICAS - 1)))) {
            long before = there.lastToken("a");

            // In a partition, the former primary grants locks until the instances leave it.
            await().atMost(FAILOVER)
                    .ignoreExceptionsInstanceOf(RedisException.class)
                    .until(() -> there.lastToken("a") > before);
            awaitFurtherGrants(callers);
            callers.forEach(Caller::end);
        } finally {
            loss.end(primary);
            assertThat(callers).allMatch(Caller::sawTokensGrow); // a violation takes precedence over a timeout
        }
    }

    private static LockRequest request(String name) {
        return LockRequest.of(name).waitTime(FAILOVER).leaseTime(LEASE);
    }

    private static void awaitFurtherGrants(List<Caller> callers) {
        List<Integer> before =
                callers.stream().map(caller -> caller.grants.get()).toList();
        await().atMost(FAILOVER)
                .until(() -> IntStream.range(0, callers.size())
                        .allMatch(i -> callers.get(i).grants.get() > before.get(i) + 20));
    }

    /** Acquires and releases a lock in a loop, on a separate thread. */
    private final class Caller {

        private final AtomicInteger grants = new AtomicInteger();
        private final CompletableFuture<Void> done;
        private volatile boolean ended;
        private volatile boolean tokensGrew = true;
        private long last;

        Caller(LockEngine instance, String name) {
            done = CompletableFuture.runAsync(() -> run(instance, name), threads);
        }

        private void run(LockEngine instance, String name) {
            while (!ended) {
                try (Lease lease = instance.acquire(request(name))) {
                    long from = System.nanoTime();
                    LockSupport.parkNanos(100_000);
                    long to = System.nanoTime();
                    if (lease.isHeld()) {
                        history.record(new HistoryChecker.Hold(name, lease.fencingToken(), from, to));
                        tokensGrew &= lease.fencingToken() > last;
                        last = lease.fencingToken();
                        grants.incrementAndGet();
                    }
                } catch (LockBackendException _) {
                    // Expected while there is no primary.
                }
            }
        }

        boolean sawTokensGrow() {
            return tokensGrew;
        }

        void end() {
            ended = true;
            assertThat(done).succeedsWithin(FAILOVER);
        }
    }
}
