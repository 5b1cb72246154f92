package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** A server that is paused, and runs the buffered commands when it resumes. */
class RedisPausedTests extends AbstractRedisTests {

    private RedisLockBackend backend;

    @BeforeEach
    void connect() {
        RedisURI withShortTimeout =
                RedisURI.builder(redis.uri).withTimeout(Duration.ofMillis(500)).build();
        backend = closedAfterTheTest(redis.backend(withShortTimeout));
    }

    @Test
    @Tag("timing")
    void aClaimThatWasNeverSentNeedsNoRelease() {
        RedisLockBackend usual = closedAfterTheTest(redis.backend());
        LockClaim claim = claim("a", LONG, Duration.ZERO);
        server.pause();
        try {
            CompletableFuture<Optional<LockGrant>> asked = usual.acquire(claim);

            assertThat(usual.release(claim, Duration.ZERO))
                    .succeedsWithin(TIMEOUT)
                    .isEqualTo(false);
            assertThat(asked).isCompletedWithValue(Optional.empty());
        } finally {
            server.resume();
        }
        held(usual::acquire, claim("opens the connection", LONG, Duration.ZERO));
        assertThat(redis.commands().get(redis.keys.lock("a"))).isNull();
    }

    @Test
    @Tag("faults")
    void aClaimIsReleasedHoweverLongTheServerWasPaused() {
        held(backend::acquire, claim("opens the connection", LONG, Duration.ZERO));
        List<LockClaim> claims = Stream.of("a", "b", "c")
                .map(name -> claim(name, LONG, Duration.ZERO))
                .toList();
        server.pause();
        try {
            assertThat(claims.stream().map(backend::acquire).toList())
                    .allSatisfy(asked -> assertThat(asked).failsWithin(TIMEOUT));
            // The engine gives up here, too.
            assertThat(claims.stream()
                            .map(claim -> backend.release(claim, Duration.ZERO))
                            .toList())
                    .allSatisfy(release -> assertThat(release).failsWithin(TIMEOUT));
        } finally {
            server.resume();
        }

        // The server first runs the buffered requests, which may take the locks until the releases follow.
        await().pollDelay(Duration.ofMillis(500)).until(() -> claims.stream().noneMatch(redis.stored::isHeldBy));
        assertThroughout(Duration.ofMillis(500), () -> assertThat(claims).noneMatch(redis.stored::isHeldBy));
    }

    @Test
    @Tag("timing")
    void aReplacedConnectionStillDeliversItsReplies() {
        RedisLockBackend usual = closedAfterTheTest(redis.backend());
        held(usual::acquire, claim("opens both connections", LONG, LONG));
        List<CompletableFuture<Optional<LockGrant>>> asked;
        server.pause();
        try {
            asked = List.of(
                    usual.acquire(claim("a", LONG, LONG)), usual.acquire(claim("b", LONG, Duration.ofSeconds(1))));
            // The first connection is silent by then, so the second claim's reply is due on a replaced one.
            pass(Duration.ofSeconds(1));
            assertThat(asked).noneMatch(CompletableFuture::isDone);
        } finally {
            server.resume();
        }

        assertThat(asked)
                .allSatisfy(grant -> assertThat(grant).succeedsWithin(TIMEOUT).matches(Optional::isPresent));
    }

    @Test
    void aSilentConnectionIsUsedAgainWhenNoOtherCanBeOpened() {
        RedisLockBackend usual = closedAfterTheTest(redis.backend());
        LockGrant grant = held(usual::acquire, claim("a", LONG, LONG));
        redis.commands().configSet("requirepass", "changed");
        try {
            server.pause();
            try {
                var _ = usual.acquire(claim("b", LONG, Duration.ZERO));
                pass(Duration.ofMillis(1_200));
            } finally {
                server.resume();
            }

            assertThat(Retry.untilReply(() -> usual.renew(List.of(grant))).get(0))
                    .isInstanceOf(Renewal.Renewed.class);
        } finally {
            redis.commands().configSet("requirepass", "");
        }
    }

    @Test
    @Tag("faults")
    @ResourceLock(Resources.GLOBAL) // the renewal needs the CPU time that 20,000 calls leave
    void leasesAndThousandsOfWaitersOutliveAPause() {
        RedisLockBackend usual = closedAfterTheTest(redis.backend());
        try (LockEngine engine =
                LockEngine.builder(usual).leaseTime(Duration.ofSeconds(15)).build()) {
            Lease kept = engine.acquire(LockRequest.of("kept"));
            server.pause();
            CompletableFuture<Void> resumed =
                    CompletableFuture.runAsync(server::resume, CompletableFuture.delayedExecutor(4, TimeUnit.SECONDS));
            // Half of their wait time elapses before Redis resumes, so the connection counts as unresponsive.
            List<CompletableFuture<Void>> callers = IntStream.range(0, 20_000)
                    .mapToObj(
                            i -> engine.acquireAsync(LockRequest.of("lock-" + i).waitTime(Duration.ofSeconds(5)))
                                    .thenAccept(Lease::close))
                    .toList();
            resumed.join();

            engine.acquire(LockRequest.of("next").waitTime(TIMEOUT)).close();
            await().atMost(LONG).until(() -> callers.stream().allMatch(CompletableFuture::isDone));
            assertThat(kept.isHeld()).isTrue();
            kept.close();
        }
    }
}
