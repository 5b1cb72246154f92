package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.internal.store.Causes;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.testserver.RedisServerExtension;
import io.distributedlock.testserver.TcpProxy;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A server that crashes between the grant of a hand-off and its notification. */
@Tag("faults")
class RedisCrashTests extends AbstractRedisTests {

    @RegisterExtension
    static final RedisServerExtension DURABLE = RedisServerExtension.own().durable();

    private static final Duration LEASE = Duration.ofSeconds(2);

    /** Lease, jitter and claim time, and some time for the server to restart. */
    private static final Duration SAFETY_PERIOD =
            LEASE.plusMillis(100).plusSeconds(2).plusSeconds(10);

    /** Whether the server's data survives the crash. */
    enum Data {
        LOST,
        KEPT
    }

    /** What happens to the server after the crash. */
    enum Afterwards {
        /** On a busy machine a call may return that much later than its wait time. */
        STAYS_DOWN(Duration.ofSeconds(3), Duration.ofSeconds(6)),

        /** Waiters get the lock long before they would retry by themselves. */
        RESTARTS(LONG, TIMEOUT);

        final Duration waitTime;
        final Duration longest;

        Afterwards(Duration waitTime, Duration longest) {
            this.waitTime = waitTime;
            this.longest = longest;
        }
    }

    private record Ending(Duration waited, boolean isGrant) {}

    private LossyClient holder;
    private LossyClient next;
    private LossyClient other;
    private LockGrant first;
    private LockClaim unaware;
    private LockClaim behind;
    private long handedOnNanos;

    @ParameterizedTest
    @EnumSource
    void aClaimWhoseMessageWasLostGetsTheLockAndPassesItOn(Data data) {
        HandOffMessage.Granted lost = crashBetweenGrantAndMessage(data);

        LockGrant second = again(next, unaware);
        // On a busy machine the server may take longer to restart than the lock is kept for the claim.
        boolean isInClaimTime = System.nanoTime() - handedOnNanos < TimeUnit.SECONDS.toNanos(2);
        assertThat(Retry.untilReply(() -> next.release(unaware))).isTrue();
        LockGrant third = again(other, behind);

        assertThat(lost.token()).isGreaterThan(first.token());
        if (data == Data.LOST) {
            assertThat(second.token()).isGreaterThan(lost.token());
        } else if (isInClaimTime) {
            assertThat(second.token()).isEqualTo(lost.token());
        } else {
            // The request may have reached the server in time, although its reply was late.
            assertThat(second.token()).isGreaterThanOrEqualTo(lost.token());
        }
        assertThat(third.token()).isGreaterThan(second.token());
    }

    @ParameterizedTest
    @EnumSource
    void aWaiterThatDiesWithTheServerIsFollowedInTime(Data data) {
        HandOffMessage.Granted lost = crashBetweenGrantAndMessage(data);
        next.close();

        LockGrant third = again(other, behind);

        assertThat(third.token()).isGreaterThan(lost.token());
    }

    @ParameterizedTest
    @EnumSource
    void callersOutliveACrashWithinTheirWaitTime(Afterwards afterwards) throws Exception {
        TcpProxy line = closedAfterTheTest(new TcpProxy(redis.uri.getPort()));
        RedisLockBackend near = closedAfterTheTest(redis.backend());
        LockClaim held = claim("a", LONG, Duration.ZERO);
        held(near::acquire, held);
        ExecutorService threads = Executors.newCachedThreadPool();
        closedAfterTheTest(threads::shutdownNow);
        List<LockEngine> instances = List.of(instance(line), instance(line));
        LockRequest request = LockRequest.of("a").waitTime(afterwards.waitTime);
        List<CompletableFuture<Ending>> calls = new ArrayList<>();
        for (LockEngine instance : instances) {
            for (int i = 0; i < 3; i++) {
                calls.add(
                        timed(threads, () -> CompletableFuture.supplyAsync(() -> instance.acquire(request), threads)));
                calls.add(timed(threads, () -> instance.acquireAsync(request)));
            }
        }
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> redis.commands().zcard(redis.queue("a")) == 2
                        && instances.stream()
                                .allMatch(instance -> instance.waiting().getOrDefault("a", 0) == 6));

        line.delayReplies(LONG);
        assertThat(near.release(held, Duration.ZERO).join()).isTrue();
        assertThat(redis.commands().exists(redis.keys.lock("a"))).isOne();
        server.kill();
        assertThat(calls).noneMatch(CompletableFuture::isDone);
        line.delayReplies(Duration.ZERO);
        try {
            if (afterwards == Afterwards.RESTARTS) {
                server.start();
            }

            assertThat(calls)
                    .allSatisfy(call -> assertThat(call).succeedsWithin(afterwards.waitTime.plus(TIMEOUT)))
                    .extracting(CompletableFuture::join)
                    .allSatisfy(ending -> {
                        assertThat(ending.waited).isLessThan(afterwards.longest);
                        assertThat(ending.isGrant || afterwards == Afterwards.STAYS_DOWN)
                                .as("has got the lock")
                                .isTrue();
                    });
        } finally {
            server.start();
        }
    }

    /** Creates an application's engine, and opens its connections. */
    private LockEngine instance(TcpProxy line) {
        RedisLockBackend backend = closedAfterTheTest(redis.backend(RedisURI.create("127.0.0.1", line.port())));
        LockEngine instance = closedAfterTheTest(LockEngine.builder(backend).build());
        instance.acquire(LockRequest.of("opens the connections")).close();
        return instance;
    }

    /** Times a call, which may end in any documented way. An acquired lock is released immediately. */
    private static CompletableFuture<Ending> timed(Executor threads, Supplier<CompletableFuture<Lease>> call) {
        long from = System.nanoTime();
        return call.get().handle((lease, failure) -> {
            Duration waited = Duration.ofNanos(System.nanoTime() - from);
            if (failure == null) {
                threads.execute(lease::close);
            } else {
                assertThat(Causes.unwrap(failure))
                        .isInstanceOfAny(LockNotAcquiredException.class, LockBackendException.class);
            }
            return new Ending(waited, failure == null);
        });
    }

    /** Hands the lock off, and crashes the server so that the notification is lost. Then restarts the server. */
    private HandOffMessage.Granted crashBetweenGrantAndMessage(Data data) {
        RedisServerExtension crashing = data == Data.KEPT ? DURABLE : server;
        Redis there = closedAfterTheTest(new Redis(crashing.uri()));
        holder = closedAfterTheTest(new LossyClient(there));
        next = closedAfterTheTest(new LossyClient(there));
        other = closedAfterTheTest(new LossyClient(there));
        LockClaim held = claim("a", LEASE, Duration.ZERO);
        first = held(holder::acquire, held);
        unaware = claim("a", LEASE, SAFETY_PERIOD);
        behind = claim("a", LEASE, SAFETY_PERIOD);
        CompletableFuture<String> message = new CompletableFuture<>();
        next.delivery((text, _) -> message.complete(text));
        CompletableFuture<Optional<LockGrant>> nextWaits = there.stored.queued(next::acquire, unaware);
        CompletableFuture<Optional<LockGrant>> otherWaits = there.stored.queued(other::acquire, behind);

        handedOnNanos = System.nanoTime();
        assertThat(holder.release(held).join()).isTrue();
        HandOffMessage sent = HandOffMessage.parse(
                message.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join());
        crashing.kill();
        assertThat(nextWaits).failsWithin(TIMEOUT);
        assertThat(otherWaits).failsWithin(TIMEOUT);
        crashing.start();
        return (HandOffMessage.Granted) sent;
    }

    /** Retries with the full wait time, which is never shorter than the remaining one. */
    private static LockGrant again(LossyClient client, LockClaim claim) {
        return Retry.untilReply(() -> client.acquire(claim)).orElseThrow();
    }
}
