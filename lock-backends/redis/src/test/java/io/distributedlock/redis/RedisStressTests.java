package io.distributedlock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.testkit.FaultyLockBackend;
import io.distributedlock.testkit.internal.HistoryChecker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Combines lost and late notifications, dead holders and waiters, pauses, withdrawals and expiry. Complete engines,
 * whose callers hand locks off locally, compete too. {@code -Dstorm.seed} sets the seed.
 */
class RedisStressTests extends AbstractRedisTests {

    private static final int GRANTS = 10_000;

    /** The timeout for all grants. An idle machine needs a tenth of it. */
    private static final Duration RUN_TIMEOUT = Duration.ofSeconds(100);

    private static final int LOCKS = 8;
    private static final int CLIENTS = 4;
    private static final int WORKERS = 32;
    private static final int CALLERS_OF_EACH = 4;

    private static final Duration LEASE = Duration.ofMillis(150);

    /**
     * One lease time per engine. With the shorter one, a paused holder depends on its renewals. With the longer one,
     * the grants finish in time only if releases are sent.
     */
    private static final List<Duration> LEASES_OF_ENGINES = List.of(LEASE, Duration.ofSeconds(1));

    private static final Duration LONGEST_LEASE = Duration.ofSeconds(1);

    /** How long a lock is reserved for the next holder before its first renewal: the lease, but at most two seconds. */
    private static final Duration LONGEST_CLAIM_TIME = LONGEST_LEASE;

    private static final Duration JITTER = Duration.ofMillis(100);

    /** How long a dead claim, or one whose notification was lost, may delay the next one. */
    private static final Duration SAFETY_PERIOD = LONGEST_LEASE.plus(JITTER).plus(LONGEST_CLAIM_TIME);

    /**
     * The maximum number of such claims ahead of a waiter: one claim in ten is affected, and about five wait per lock.
     */
    private static final int DEAD_AHEAD = 5;

    /** The time that a busy machine may need for all other claims. */
    private static final Duration SLACK = Duration.ofSeconds(15);

    private static final Duration LONGEST_WAIT =
            SAFETY_PERIOD.multipliedBy(DEAD_AHEAD).plus(SLACK);

    /** Long enough that the unconditional retry at three quarters of the wait time comes too late to pass the test. */
    private static final Duration LONG_WAIT_TIME = Duration.ofSeconds(40);

    private enum Event {
        MESSAGE_LOST,
        MESSAGE_LATE,
        WAITER_DIED,
        WITHDRAWN,
        HOLDER_DIED,
        HOLDER_STALLED,
        DEADLINE_REACHED
    }

    private final HistoryChecker history = new HistoryChecker();
    private final AtomicInteger grants = new AtomicInteger();
    private final AtomicInteger grantsOfEngines = new AtomicInteger();
    private final Map<Event, AtomicInteger> events = new EnumMap<>(Event.class);

    @Test
    @Tag("faults")
    @Timeout(value = 5, unit = TimeUnit.MINUTES) // longer than the limits below, so that the history is verified
    @SuppressWarnings("SystemOut") // the seed is needed to reproduce a failure
    void locksStayExclusiveAndNoWaiterStarves() throws Exception {
        long seed = Long.getLong("storm.seed", 1);
        System.out.println("Seed of the stress test: " + seed);
        for (Event event : Event.values()) {
            events.put(event, new AtomicInteger());
        }
        ExecutorService threads =
                Executors.newFixedThreadPool(WORKERS + LEASES_OF_ENGINES.size() * CALLERS_OF_EACH + 1);
        List<LossyClient> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(unreliable(closedAfterTheTest(new LossyClient(redis)), new Random(seed + i)));
        }
        List<CompletableFuture<Void>> workers = new ArrayList<>();
        for (int i = 0; i < WORKERS; i++) {
            LossyClient client = clients.get(i % CLIENTS);
            Random random = new Random(seed + 100 + i);
            workers.add(CompletableFuture.runAsync(() -> work(client, random), threads));
        }
        for (Duration lease : LEASES_OF_ENGINES) {
            RedisLockBackend backend = closedAfterTheTest(redis.backend());
            LockEngine engine = closedAfterTheTest(
                    LockEngine.builder(backend).leaseTime(lease).build());
            for (int j = 0; j < CALLERS_OF_EACH; j++) {
                Random random = new Random(seed + 100 + workers.size());
                workers.add(CompletableFuture.runAsync(() -> call(engine, random), threads));
            }
        }
        LockEngine slow = withSlowRepliesAndNoRenewals();
        workers.add(CompletableFuture.runAsync(() -> outliveLeases(slow, new Random(seed - 1)), threads));
        CompletableFuture<Void> all = CompletableFuture.allOf(workers.toArray(CompletableFuture[]::new));
        threads.shutdown();

        try {
            await().atMost(RUN_TIMEOUT).until(() -> grants.get() >= GRANTS || all.isDone());
        } finally {
            grants.addAndGet(GRANTS); // ends the workers
            history.verify(); // a violation takes precedence over a timeout
        }
        try {
            all.get(2 * LONG_WAIT_TIME.toSeconds(), TimeUnit.SECONDS);
        } finally {
            history.verify();
        }

        System.out.printf("%d grants believed, %s to engines, %s%n", history.size(), grantsOfEngines, events);
        assertThat(history.size()).isGreaterThanOrEqualTo(GRANTS);
        assertThat(grantsOfEngines.get()).isBetween(GRANTS / 20, history.size() - GRANTS / 20);
        assertThat(events)
                .allSatisfy((event, count) -> assertThat(count.get())
                        .as("%s", event)
                        .isGreaterThan(event == Event.DEADLINE_REACHED ? 0 : 10));
        await().untilAsserted(() -> assertThat(redis.stored.leftovers()).isEmpty());
    }

    private LockEngine withSlowRepliesAndNoRenewals() {
        FaultyLockBackend backend = closedAfterTheTest(new FaultyLockBackend(redis.backend()));
        backend.delayReplies(LEASE.dividedBy(3));
        backend.inject(FaultyLockBackend.Operation.RENEW, FaultyLockBackend.Fault.NOT_SENT);
        return closedAfterTheTest(
                LockEngine.builder(backend).leaseTime(LEASE.multipliedBy(2)).build());
    }

    /**
     * Holds each lock up to its deadline. If the deadline were counted from the reply, the next holder would overlap.
     */
    private void outliveLeases(LockEngine engine, Random random) {
        while (grants.get() < GRANTS) {
            ask(engine, LockRequest.of("lock-" + random.nextInt(LOCKS)).waitTime(LONGEST_LEASE))
                    .ifPresent(lease -> {
                        try (lease) {
                            long from = System.nanoTime();
                            long deadline = from + lease.remaining().toNanos();
                            while (deadline - System.nanoTime() > 0) {
                                LockSupport.parkNanos(deadline - System.nanoTime());
                            }
                            if (deadline != from) {
                                count(Event.DEADLINE_REACHED);
                                history.record(
                                        new HistoryChecker.Hold(lease.name(), lease.fencingToken(), from, deadline));
                            }
                        }
                    });
            LockSupport.parkNanos(3 * LEASE.toNanos()); // leaves the locks to the others for most of the time
        }
    }

    private LossyClient unreliable(LossyClient client, Random random) {
        client.delivery((message, inbox) -> {
            int dice = random.nextInt(100);
            if (dice < 2) {
                count(Event.MESSAGE_LOST);
            } else if (dice < 6) {
                count(Event.MESSAGE_LATE);
                CompletableFuture.delayedExecutor(random.nextLong(2 * LEASE.toMillis()), TimeUnit.MILLISECONDS)
                        .execute(() -> inbox.accept(message));
            } else {
                inbox.accept(message);
            }
        });
        return client;
    }

    private void work(LossyClient client, Random random) {
        while (grants.get() < GRANTS) {
            LockClaim claim = TestClaims.claim("lock-" + random.nextInt(LOCKS), LEASE, waitTime(random))
                    .withTokens(1 + random.nextInt(3));
            if (random.nextInt(50) == 0) {
                count(Event.WAITER_DIED);
                withRetries(() -> client.replay(claim.withWaitTime(Duration.ofSeconds(1)), "no-listener"));
            } else {
                attempt(client, claim, random);
            }
        }
    }

    private void attempt(LossyClient client, LockClaim claim, Random random) {
        long since = System.nanoTime();
        boolean withdrawn = random.nextInt(10) == 0;
        Duration timeout = withdrawn ? Duration.ofMillis(random.nextInt(20)) : LONG_WAIT_TIME.plus(TIMEOUT);
        Optional<LockGrant> granted = withRetries(() ->
                client.acquire(claim).completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS));
        if (withdrawn) {
            count(Event.WITHDRAWN);
        } else {
            checkWait(claim.waitTime(), granted.isPresent(), since);
        }
        granted.ifPresent(grant -> hold(
                grant.claim().name(),
                grant.token(),
                grant.validFromNanos() + grant.lease().toNanos(),
                () -> false,
                random));
        if (granted.isPresent() && random.nextInt(100) == 0) {
            count(Event.HOLDER_DIED);
        } else {
            withRetries(() -> client.release(claim));
        }
    }

    private void call(LockEngine engine, Random random) {
        while (grants.get() < GRANTS) {
            Duration waitTime = waitTime(random);
            long since = System.nanoTime();
            Optional<Lease> granted =
                    ask(engine, LockRequest.of("lock-" + random.nextInt(LOCKS)).waitTime(waitTime));
            checkWait(waitTime, granted.isPresent(), since);
            granted.ifPresent(lease -> {
                try (lease) {
                    long now = System.nanoTime();
                    hold(
                            lease.name(),
                            lease.fencingToken(),
                            now + lease.remaining().toNanos(),
                            lease::isHeld,
                            random);
                    grantsOfEngines.incrementAndGet();
                }
            });
        }
    }

    private static Duration waitTime(Random random) {
        return random.nextInt(5) == 0 ? LONG_WAIT_TIME : Duration.ofMillis(random.nextInt(300));
    }

    /** Checks that a claim gets the lock if its wait time is longer than all others can take. */
    private static void checkWait(Duration waitTime, boolean granted, long since) {
        boolean waitsLong = waitTime.equals(LONG_WAIT_TIME);
        assertThat(Duration.ofNanos(System.nanoTime() - since))
                .as("wait of a claim with a wait time of %s", waitTime)
                .isLessThan(waitsLong ? LONGEST_WAIT : waitTime.plus(TIMEOUT));
        assertThat(granted || !waitsLong)
                .as("a claim with a wait time of %s was granted", waitTime)
                .isTrue();
    }

    /** On a busy machine, a short wait time may expire before the server replies, which causes an exception. */
    private static Optional<Lease> ask(LockEngine engine, LockRequest request) {
        try {
            return engine.tryAcquire(request);
        } catch (LockBackendException _) {
            return Optional.empty();
        }
    }

    /** Retries a failed call, as the engine does: on a busy machine, a connection may stall until its commands fail. */
    private static <T> T withRetries(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get().join();
        } catch (CompletionException _) {
            return Retry.untilReply(call);
        }
    }

    /** Uses the lock for a short while, and never longer than its lease, unless that was renewed. */
    private void hold(String name, long token, long deadline, BooleanSupplier isRenewed, Random random) {
        long from = System.nanoTime();
        if (from - deadline >= 0) {
            return;
        }
        if (random.nextInt(100) == 0) {
            count(Event.HOLDER_STALLED);
            LockSupport.parkNanos(2 * LEASE.toNanos());
        } else {
            LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(random.nextInt(300)));
        }
        long to = System.nanoTime();
        boolean isHeld = to - deadline < 0 || isRenewed.getAsBoolean();
        history.record(new HistoryChecker.Hold(name, token, from, isHeld ? to : deadline));
        grants.incrementAndGet();
    }

    private void count(Event event) {
        events.get(event).incrementAndGet();
    }
}
