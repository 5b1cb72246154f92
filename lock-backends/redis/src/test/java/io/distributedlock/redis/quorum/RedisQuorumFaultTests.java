package io.distributedlock.redis.quorum;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.redis.ClosingTests;
import io.distributedlock.redis.Redis;
import io.distributedlock.redis.Retry;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testkit.internal.HistoryChecker;
import io.distributedlock.testserver.RedisNodesExtension;
import io.distributedlock.testserver.TcpProxy;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes die, lose their data, restart with stale data, or are unreachable. */
@Tag("topologies")
class RedisQuorumFaultTests extends ClosingTests {

    /** Short, so that a restarted node soon votes again. */
    private static final Duration LONGEST_LEASE = Duration.ofSeconds(3);

    @RegisterExtension
    static final RedisNodesExtension NODES = new RedisNodesExtension(5);

    private final List<TcpProxy> proxies = new ArrayList<>();
    private Redis redis;
    private RedisQuorumLockBackend one;
    private RedisQuorumLockBackend two;

    @BeforeEach
    void connect() throws IOException {
        redis = closedAfterTheTest(new Redis(NODES.uris().get(0)));
        for (String uri : NODES.uris()) {
            proxies.add(closedAfterTheTest(new TcpProxy(RedisURI.create(uri).getPort())));
        }
        one = backend(5, Duration.ZERO);
        two = backend(5, Duration.ZERO);
        awaitAllNodes();
    }

    private RedisQuorumLockBackend backend(int nodes, Duration ahead) {
        return closedAfterTheTest(RedisQuorumLockBackend.builder(proxies.stream()
                        .limit(nodes)
                        .map(proxy -> RedisURI.create("redis://" + proxy.address()))
                        .toList())
                .namespace(redis.namespace)
                .maxLeaseTime(LONGEST_LEASE)
                .micros(() ->
                        ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now().plus(ahead)))
                .build());
    }

    private void awaitAllNodes() {
        for (RedisQuorumLockBackend backend : List.of(one, two)) {
            await().ignoreExceptions()
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> backend.check().join().findings().isEmpty());
        }
    }

    private static void restart(int node) {
        NODES.kill(node);
        NODES.start(node);
    }

    @Test
    void aMinorityThatIsPartitionedChangesNothing() {
        LockClaim before = claim("a", LONGEST_LEASE, Duration.ZERO);
        LockGrant grant = held(one::acquire, before);

        proxies.subList(0, 2).forEach(TcpProxy::goDown);

        assertThat(one.renew(List.of(grant)).join()).hasOnlyElementsOfType(Renewal.Renewed.class);
        assertThat(two.acquire(claim("a", LONGEST_LEASE, Duration.ZERO)).join()).isEmpty();
        assertThat(one.release(before, Duration.ZERO).join()).isTrue();
        held(two::acquire, claim("a", LONGEST_LEASE, Duration.ZERO));
        assertThat(one.check().join().findings()).hasSize(2).allMatch(finding -> finding.contains("is unavailable"));
    }

    @Test
    void withoutAMajorityCallsFailAndSayWhichNodesAreMissing() {
        LockGrant grant = held(one::acquire, claim("a", LONGEST_LEASE, Duration.ZERO));

        proxies.subList(0, 3).forEach(TcpProxy::goDown);

        assertThat(one.acquire(claim("b", LONGEST_LEASE, Duration.ZERO)))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("No quorum: 3 of 5 Redis nodes are required, 3 are unavailable");
        assertThat(one.renew(List.of(grant)).join()).hasOnlyElementsOfType(Renewal.Unknown.class);
        proxies.forEach(TcpProxy::restore);
        Retry.untilReply(() -> one.acquire(claim("c", LONGEST_LEASE, LONGEST_LEASE)));
    }

    @Test
    void aNodeThatLostALockDoesNotHelpToGrantItAgain() {
        RedisQuorumLockBackend holder = backend(3, Duration.ZERO);
        RedisQuorumLockBackend other = backend(3, Duration.ZERO);
        NODES.kill(2);
        LockGrant grant = held(holder::acquire, claim("a", LONGEST_LEASE, Duration.ZERO));
        NODES.start(2);

        restart(1);

        LockGrant next = Retry.untilReply(() -> other.acquire(claim("a", LONGEST_LEASE, LONG)))
                .orElseThrow();
        assertThat(next.validFromNanos() - grant.validFromNanos())
                .isGreaterThan(grant.lease().toNanos());
        assertThat(next.token()).isGreaterThan(grant.token());
    }

    @Test
    void restartedNodesReportWhenTheyCanVote() {
        restart(0);
        restart(1);
        restart(2);

        assertThat(one.acquire(claim("a", LONGEST_LEASE, Duration.ZERO)))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("may have restarted recently and lost locks: it can vote in");
    }

    @Test
    void aLeaseOutlivesRestartsOfAllNodesOneAfterAnother() {
        LockGrant grant = held(one::acquire, claim("a", LONGEST_LEASE, Duration.ZERO));
        AtomicBoolean ended = new AtomicBoolean();
        CompletableFuture<Void> renewals = CompletableFuture.runAsync(
                () -> {
                    while (!ended.get()) {
                        assertThat(one.renew(List.of(grant)).join()).doesNotContain(new Renewal.NotHeld());
                        pass(Duration.ofMillis(200));
                    }
                },
                task -> new Thread(task).start());

        try {
            for (int node = 0; node < 5; node++) {
                restart(node);
                awaitAllNodes();
                pass(Duration.ofMillis(500));
            }
        } finally {
            ended.set(true);
            renewals.join(); // a lost lease takes precedence over a timeout
        }

        assertThat(one.renew(List.of(grant)).join()).hasOnlyElementsOfType(Renewal.Renewed.class);
        assertThat(two.acquire(claim("a", LONGEST_LEASE, Duration.ZERO)).join()).isEmpty();
    }

    @Test
    void tokensGrowWhenAllNodesLoseTheirData() {
        RedisQuorumLockBackend ahead = backend(5, Duration.ofSeconds(3));
        LockGrant before = held(ahead::acquire, claim("a", LONGEST_LEASE, Duration.ZERO));
        for (int node = 0; node < 5; node++) {
            restart(node);
        }
        awaitAllNodes();

        LockGrant after = held(backend(5, Duration.ofSeconds(-3))::acquire, claim("a", LONGEST_LEASE, Duration.ZERO));

        assertThat(after.token()).isGreaterThan(before.token());
    }

    @Test
    void nodesThatComeBackEmptyWithTheirDataAndFromAnOldBackupGrantNoLockTwice() throws Exception {
        HistoryChecker history = new HistoryChecker();
        AtomicBoolean ended = new AtomicBoolean();
        AtomicInteger failures = new AtomicInteger();
        save(2);
        List<CompletableFuture<Void>> callers = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            RedisQuorumLockBackend backend = i % 2 == 0 ? one : two;
            String name = "lock-" + i % 3;
            // One lock is held for longer than its lease, so that every restart falls into a hold.
            Duration work = i % 3 == 0 ? LONGEST_LEASE.plusSeconds(1) : Duration.ofMillis(1);
            callers.add(CompletableFuture.runAsync(
                    () -> {
                        while (!ended.get()) {
                            takeTurn(backend, name, work, ended, history, failures);
                        }
                    },
                    task -> new Thread(task).start()));
        }

        try {
            pass(Duration.ofSeconds(1));
            restart(0);
            awaitAllNodes();
            save(1);
            restart(1);
            awaitAllNodes();
            restart(2);
            awaitAllNodes();
            pass(Duration.ofSeconds(1));
        } finally {
            ended.set(true);
            history.verify(); // a violation takes precedence over a timeout
        }

        CompletableFuture.allOf(callers.toArray(CompletableFuture[]::new)).get();
        history.verify();
        System.out.printf("%d grants while nodes were restarted, %d calls failed%n", history.size(), failures.get());
        assertThat(history.size()).isGreaterThan(100);
        assertThat(failures)
                .as("failed calls, although a majority was always up")
                .hasValueLessThan(history.size() / 10);
    }

    private void save(int node) {
        try (Redis server = redis.at(NODES.uris().get(node))) {
            server.commands().save();
        }
    }

    private static void takeTurn(
            RedisQuorumLockBackend backend,
            String name,
            Duration work,
            AtomicBoolean ended,
            HistoryChecker history,
            AtomicInteger failures) {
        LockClaim claim = claim(name, LONGEST_LEASE, LONG);
        try {
            LockGrant grant = backend.acquire(claim).join().orElseThrow();
            long from = System.nanoTime();
            long to = hold(backend, grant, from + work.toNanos(), ended);
            if (to - from > 0) { // otherwise this machine was busy for longer than the lease
                history.record(new HistoryChecker.Hold(name, grant.token(), from, to));
            }
        } catch (RuntimeException _) {
            failures.incrementAndGet();
        } finally {
            backend.release(claim, Duration.ZERO).exceptionally(_ -> false).join();
        }
    }

    /**
     * Works and renews until {@code end}. Returns when the work ended, or the deadline of the lease if that was
     * earlier.
     */
    private static long hold(RedisQuorumLockBackend backend, LockGrant grant, long end, AtomicBoolean ended) {
        long deadline = grant.validFromNanos() + grant.lease().toNanos();
        while (true) {
            LockSupport.parkNanos(Math.min(end - System.nanoTime(), LONGEST_LEASE.toNanos() / 3));
            long now = System.nanoTime();
            if (now - deadline >= 0) {
                return deadline;
            }
            if (now - end >= 0 || ended.get()) {
                return now;
            }
            if (backend.renew(List.of(grant)).join().get(0) instanceof Renewal.Renewed renewed) {
                deadline = renewed.validFromNanos() + renewed.lease().toNanos();
            }
        }
    }
}
