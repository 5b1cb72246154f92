package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.lettuce.core.KillArgs;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Servers that are down, restarted or paused, and clients that are closed. */
public class RedisFaultTests extends AbstractRedisTests {

    private RedisLockBackend backend;

    @BeforeEach
    void connect() {
        backend = closedAfterTheTest(redis.backend());
    }

    @Test
    @Tag("faults")
    void aMissingServerFailsTheCallAndNotTheBackend() {
        server.stop();
        try (RedisLockBackend early = redis.backend()) {
            assertThat(early.acquire(claim("a", LONG, LONG)))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(RedisConnectionException.class)
                    .withRootCauseInstanceOf(ConnectException.class);
            assertThat(early.acquire(claim("a", LONG, Duration.ZERO)))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(RedisConnectionException.class);
            assertThat(early.check()).failsWithin(TIMEOUT);

            server.start();

            assertThat(Retry.untilReply(() -> early.acquire(claim("a", LONG, LONG))))
                    .isPresent();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("faults")
    void aRestartedServerGrantsLocksToItsWaiters(ClientKind client) {
        LockClaim holder = claim("a", LONG, LONG);
        held(backend::acquire, holder);
        try (RedisLockBackend other = client.backend(redis)) {
            LockClaim waiter = claim("a", LONG, LONG);
            CompletableFuture<Optional<LockGrant>> waiting = queued(other::acquire, waiter);

            server.kill();
            assertThat(waiting).failsWithin(TIMEOUT);
            server.start();

            // The server has lost the lock: the first claim that retries gets it.
            LockGrant next = Retry.untilReply(() -> other.acquire(waiter)).orElseThrow();
            assertThat(Retry.untilReply(() -> backend.release(holder, Duration.ZERO)))
                    .isFalse();
            assertThat(Retry.untilReply(() -> other.renew(List.of(next))).get(0))
                    .isInstanceOf(Renewal.Renewed.class);
        }
    }

    @Test
    void flushedScriptsAreResent() {
        LockClaim holder = claim("a", LONG, LONG);
        held(backend::acquire, holder);

        redis.commands().scriptFlush();

        assertThat(backend.release(holder, Duration.ZERO))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(true);
        redis.commands().scriptFlush();
        assertThat(held(backend::acquire, claim("a", LONG, Duration.ZERO))).isNotNull();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("faults")
    void aBrokenConnectionFailsItsRequestAndIsReplaced(ClientKind client) {
        try (RedisLockBackend other = client.backend(redis)) {
            LockClaim claim = claim("a", LONG, Duration.ZERO);
            held(other::acquire, claim);
            server.pause();
            CompletableFuture<Boolean> release;
            try {
                release = other.release(claim, Duration.ZERO);
            } finally {
                server.kill();
            }

            assertThat(release).failsWithin(TIMEOUT);
            server.start();
            assertThat(Retry.untilReply(() -> other.acquire(claim("a", LONG, Duration.ZERO))))
                    .isPresent();
        }
    }

    @Test
    @Tag("faults")
    void aRequestToAPausedServerFailsAndDoesNotWinLater() {
        held(backend::acquire, claim("other", LONG, LONG));
        LockClaim claim = claim("a", LONG, LONG);
        server.pause();
        try {
            assertThat(backend.acquire(claim))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(RedisCommandTimeoutException.class)
                    .withMessageContaining(backend.description());
        } finally {
            server.resume();
        }

        // The request is still in the server's socket: it must not get the lock after the release.
        Retry.untilReply(() -> backend.release(claim, Duration.ZERO));
        assertThroughout(
                Duration.ofMillis(500),
                () -> assertThat(redis.commands().get(redis.keys.lock("a"))).isNull());
    }

    @Test
    void aKilledConnectionIsReplacedWithoutAnError() {
        LockGrant grant = held(backend::acquire, claim("a", LONG, LONG));

        redis.commands().clientKill(KillArgs.Builder.skipme());

        assertThat(Retry.untilReply(() -> backend.renew(List.of(grant))).get(0)).isInstanceOf(Renewal.Renewed.class);
    }

    @Test
    void aClosedBackendWithdrawsItsWaitersAndFailsNewClaims() {
        held(backend::acquire, claim("a", LONG, LONG));
        RedisLockBackend other = redis.backend();
        LockClaim waiter = claim("a", LONG, LONG);
        CompletableFuture<Optional<LockGrant>> waiting = queued(other::acquire, waiter);

        other.close();

        assertThat(waiting).isCompletedWithValue(Optional.empty());
        assertThat(redis.stored.isQueued(waiter)).isFalse();
        assertThat(other.acquire(claim("b", LONG, LONG)))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("closed");
    }

    @Test
    void aClientOfTheApplicationStaysOpen() {
        try (RedisLockBackend other = redis.backendOfApplication()) {
            held(other::acquire, claim("a", LONG, LONG));
        }

        try (RedisLockBackend another = redis.backendOfApplication()) {
            assertThat(held(another::acquire, claim("b", LONG, LONG))).isNotNull();
        }
    }

    @Test
    void aClientOfAnotherKindFailsWithTheFix() {
        var cluster = RedisClusterClient.create(redis.uri);
        try (cluster;
                RedisLockBackend other =
                        RedisLockBackend.builder(() -> cluster, "cluster").build()) {
            assertThat(other.acquire(claim("a", LONG, LONG)))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("RedisClusterClient")
                    .withMessageContaining("lock.redis.url");
        }
    }

    @Test
    void theDescriptionNamesTheServerWithoutCredentials() {
        assertThat(description("redis://user:secret@10.0.0.7:6380/2")).isEqualTo("Redis at redis://10.0.0.7:6380/2");
        assertThat(description("rediss://:secret@redis.example.org"))
                .isEqualTo("Redis at rediss://redis.example.org:6379");
        assertThat(description("redis-sentinel://secret@one:26379,two:26380/0#main"))
                .isEqualTo("Redis at redis-sentinel://one:26379,two:26380/0#main");
    }

    private static String description(String uri) {
        try (RedisLockBackend made =
                RedisLockBackend.builder(RedisURI.create(uri)).build()) {
            return made.description();
        }
    }
}
