package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.spi.support.ForwardingLockBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The server-side cost of locks. Counts requests and the commands that scripts run, so the machine's speed does not
 * matter.
 */
class RedisCostTests extends AbstractRedisTests {

    private static final int NESTED_PER_PAIR = 8;
    private static final int NESTED_PER_HAND_OFF = 14;

    /** The poll with which the next holder gets its full lease. */
    private static final int NESTED_PER_POLL = 5;

    private RedisLockBackend one;
    private RedisLockBackend two;

    @BeforeEach
    void connect() {
        one = closedAfterTheTest(redis.backend());
        two = closedAfterTheTest(redis.backend());
        for (RedisLockBackend backend : List.of(one, two)) {
            pair(backend, "opens the connections");
        }
    }

    @Test
    void anUncontendedLockCostsTwoRequests() {
        RedisCommandCounts before = redis.counts();

        for (int i = 0; i < 100; i++) {
            pair(one, "a");
        }

        RedisCommandCounts cost = redis.counts().since(before);
        assertThat(cost.scripts()).isEqualTo(200);
        redis.assumeNoEmulation();
        assertThat(cost.nested()).isLessThanOrEqualTo(100 * NESTED_PER_PAIR);
    }

    @Test
    @Tag("faults")
    void aLockCostsTheSameAfterManyNames() {
        RedisCommandCounts start = redis.counts();
        IntStream.range(0, 100).forEach(i -> pair(one, "first-" + i));
        RedisCommandCounts first = redis.counts().since(start);
        for (int i = 0; i < 2_000; i++) {
            pair(one, "name-" + i);
        }

        RedisCommandCounts before = redis.counts();
        IntStream.range(0, 100).forEach(i -> pair(one, "last-" + i));

        RedisCommandCounts last = redis.counts().since(before);
        assertThat(last.scripts()).isEqualTo(first.scripts());
        assertThat(nestedWithoutPings(last)).isLessThanOrEqualTo(first.nested());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 20, 200})
    @Tag("timing")
    void aHandOffCostsTheSameForManyWaiters(int waiters) {
        LockClaim holder = claim("a", LONG, Duration.ZERO);
        held(one::acquire, holder);
        List<LockClaim> claims = new ArrayList<>();
        List<CompletableFuture<Optional<LockGrant>>> waiting = new ArrayList<>();
        RedisCommandCounts before = redis.counts();
        for (int i = 0; i < waiters; i++) {
            claims.add(claim("a", LONG, LONG));
            waiting.add(two.acquire(claims.get(i)));
        }
        // Sent after the waiters on the same connection, so they are queued when the reply arrives.
        pair(two, "answered last");

        one.release(holder, Duration.ZERO).join();
        for (int i = 0; i < waiters - 1; i++) {
            assertThat(waiting.get(i).join()).isPresent();
            two.release(claims.get(i), Duration.ZERO).join();
        }

        RedisCommandCounts cost = redis.counts().since(before);
        assertThat(waiting.get(waiters - 1).join()).isPresent();
        assertThat(cost.scripts()).isLessThanOrEqualTo(3L * waiters + 2);
        redis.assumeNoEmulation();
        assertThat(nestedWithoutPings(cost))
                .isLessThanOrEqualTo((long) waiters * (NESTED_PER_HAND_OFF + NESTED_PER_POLL) + NESTED_PER_PAIR);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 20})
    @Tag("timing")
    void aHandOffCostsNoMoreWhenTheNextClaimFollows(int waiters) {
        // Runs the scripts directly: a waiting backend may retry a request, depending on timing.
        LossyClient client = closedAfterTheTest(new LossyClient(redis));
        List<LockClaim> claims = IntStream.rangeClosed(0, 2 * waiters)
                .mapToObj(_ -> claim("a", LONG, LONG))
                .toList();
        held(client::acquire, claims.get(0));
        claims.subList(1, waiters + 1)
                .forEach(claim -> client.replay(claim, client.channel).join());
        RedisCommandCounts before = redis.counts();

        for (int i = 0; i < waiters; i++) {
            CompletableFuture<Boolean> released = client.scripts.release(claims.get(i), null, Duration.ZERO, false);
            client.replay(claims.get(waiters + 1 + i), client.channel).join();
            assertThat(released.join()).isTrue();
        }

        redis.assumeNoEmulation();
        assertThat(nestedWithoutPings(redis.counts().since(before)))
                .isLessThanOrEqualTo((long) waiters * NESTED_PER_HAND_OFF);
        assertThat(redis.stored.isHeldBy(claims.get(waiters))).isTrue();
    }

    @Test
    @Tag("timing")
    void aHandOffCostsNoMoreThroughAnEmptyQueue() {
        LockClaim holder = claim("a", LONG, LONG);
        held(one::acquire, holder);
        RedisCommandCounts before = redis.counts();

        for (int i = 1; i <= 100; i++) {
            LockClaim next = claim("a", LONG, LONG);
            CompletableFuture<Optional<LockGrant>> waiting = backend(i).acquire(next);
            pair(backend(i), "answered last");
            backend(i - 1).release(holder, Duration.ZERO).join();
            assertThat(waiting.join()).isPresent();
            holder = next;
        }

        RedisCommandCounts cost = redis.counts().since(before);
        assertThat(cost.scripts()).isLessThanOrEqualTo(500);
        redis.assumeNoEmulation();
        assertThat(nestedWithoutPings(cost))
                .isLessThanOrEqualTo(100 * (NESTED_PER_HAND_OFF + NESTED_PER_POLL + NESTED_PER_PAIR));
    }

    @Test
    void sixteenThreadsCostAtMostOneRequestInTenGrants() {
        int grantsOfEach = 100;
        LockRequest request = LockRequest.of("a").waitTime(LONG).leaseTime(LONG);
        ExecutorService threads = Executors.newFixedThreadPool(16);
        closedAfterTheTest(threads::shutdownNow);
        try (LockEngine engine =
                LockEngine.builder(one).localHandOffs(64).localHandOffTime(LONG).build()) {
            Lease first = engine.acquire(request);
            Runnable grants = () -> IntStream.range(0, grantsOfEach)
                    .forEach(_ -> engine.acquire(request).close());
            List<CompletableFuture<Void>> callers = IntStream.range(0, 16)
                    .mapToObj(_ -> CompletableFuture.runAsync(grants, threads))
                    .toList();
            await().until(() -> engine.waiting().getOrDefault("a", 0) == 16);
            RedisCommandCounts before = redis.counts();

            first.close();
            assertThat(callers).allSatisfy(caller -> assertThat(caller).succeedsWithin(LONG));

            assertThat(redis.counts().since(before).scripts()).isLessThanOrEqualTo(16 * grantsOfEach / 10);
        }
    }

    @Test
    void aRenewalIsOneRequestForTwoHundredLeases() {
        List<LockGrant> grants = IntStream.range(0, 450)
                .mapToObj(i -> held(one::acquire, claim("lock-" + i, LONG, LONG)))
                .toList();
        RedisCommandCounts before = redis.counts();

        List<Renewal> renewals = one.renew(grants).join();

        RedisCommandCounts cost = redis.counts().since(before);
        assertThat(renewals).hasSize(450).allMatch(Renewal.Renewed.class::isInstance);
        assertThat(cost.scripts()).isEqualTo(3);
        redis.assumeNoEmulation();
        assertThat(nestedWithoutPings(cost)).isLessThanOrEqualTo(450 + 3 * 3);
    }

    @Test
    @Tag("timing")
    void waitersSendNothingBeforeTheLeaseTheyWaitForEnds() {
        held(one::acquire, claim("a", LONG, Duration.ZERO));
        List<CompletableFuture<Optional<LockGrant>>> waiting =
                List.of(queued(one::acquire, claim("a", LONG, LONG)), queued(two::acquire, claim("a", LONG, LONG)));
        long before = redis.scriptCalls();

        pass(Duration.ofSeconds(2));

        assertThat(redis.scriptCalls() - before).isZero();
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50})
    @Tag("faults")
    void theWaitersOfAnInstanceRetryOncePerLease(int callers) {
        Duration lease = Duration.ofMillis(1_500);
        LockGrant grant = held(one::acquire, claim("a", lease, Duration.ZERO));
        try (LockEngine engine = LockEngine.builder(unchecked(two)).build()) {
            List<CompletableFuture<Lease>> waiting = IntStream.range(0, callers)
                    .mapToObj(_ -> engine.acquireAsync(
                            LockRequest.of("a").waitTime(LONG).leaseTime(LONG)))
                    .toList();
            await().until(() -> one.inspect("a").join().waiters().size() == 1);
            long start = System.nanoTime();
            RedisCommandCounts before = redis.counts();

            int renewals = renewForFourLeases(grant, lease);

            long retries = redis.scriptCalls() - before.scripts() - renewals;
            // One per lease if renewals are on time. After a late one, two thirds of the lease are left.
            long atMost = 1
                    + (System.nanoTime() - start)
                            / lease.multipliedBy(2).dividedBy(3).toNanos();
            assertThat(retries).isBetween(1L, atMost);
            assertThat(waiting).noneMatch(CompletableFuture::isDone);
            waiting.forEach(caller -> caller.cancel(false));
        }
    }

    /** Skips the engine's startup check, whose scripts would be counted. */
    private static LockBackend unchecked(LockBackend backend) {
        return new ForwardingLockBackend() {
            @Override
            protected LockBackend delegate() {
                return backend;
            }

            @Override
            public CompletableFuture<BackendStatus> check() {
                return CompletableFuture.completedFuture(new BackendStatus(Duration.ZERO, null, null, List.of()));
            }
        };
    }

    /** Renews as the watchdog does. */
    private int renewForFourLeases(LockGrant grant, Duration lease) {
        int renewals = 3 * 4;
        for (int i = 0; i < renewals; i++) {
            pass(lease.dividedBy(3));
            assertThat(one.renew(List.of(grant)).join()).allMatch(Renewal.Renewed.class::isInstance);
        }
        return renewals;
    }

    private RedisLockBackend backend(int number) {
        return number % 2 == 0 ? one : two;
    }

    private static void pair(RedisLockBackend backend, String name) {
        LockClaim claim = claim(name, LONG, LONG);
        held(backend::acquire, claim);
        assertThat(backend.release(claim, Duration.ZERO).join()).isTrue();
    }

    /** A write goes with each ping. Each of the two backends may be between those when the commands are counted. */
    private static long nestedWithoutPings(RedisCommandCounts cost) {
        return cost.nested() - cost.pings() - 2;
    }
}
