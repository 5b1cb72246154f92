package io.distributedlock.redis.internal.server;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.redis.AbstractRedisTests;
import io.distributedlock.redis.Acl;
import io.distributedlock.redis.RedisLockBackend;
import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.TcpProxy;
import io.lettuce.core.AclSetuserArgs;
import io.lettuce.core.RedisURI;
import io.lettuce.core.protocol.CommandType;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedisHealthCheckTests extends AbstractRedisTests {

    @BeforeEach
    void configure() {
        redis.commands().configSet("maxmemory", "0");
        redis.commands().configSet("maxmemory-policy", "noeviction");
        redis.commands().configSet("appendonly", "yes");
        redis.commands().configSet("appendfsync", "everysec");
    }

    @Test
    void theCheckMeasuresRoundTripAndClockDifference() {
        BackendStatus status = check(redis.uri);

        assertThat(status.findings()).isEmpty();
        assertThat(status.roundTrip()).isPositive();
        assertThat(status.clockDifference()).isNotNull();
        assertThat(status.clockDifference().abs()).isLessThan(TIMEOUT);
        assertThat(status.deadHolderForgottenAfter()).isNull();
    }

    @Test
    void checksOfSeveralInstancesDoNotConflictAndLeaveNoLockBehind() {
        try (RedisLockBackend one =
                        RedisLockBackend.builder(redis.uri).namespace("locks").build();
                RedisLockBackend two =
                        RedisLockBackend.builder(redis.uri).namespace("locks").build()) {
            List<CompletableFuture<BackendStatus>> checks = IntStream.range(0, 20)
                    .mapToObj(i -> (i % 2 == 0 ? one : two).check())
                    .toList();

            assertThat(checks).allSatisfy(check -> assertThat(check).succeedsWithin(Duration.ofSeconds(20)));
        }
        assertThat(redis.commands().keys("{locks:health-check*")).allMatch(key -> key.endsWith(":token"));
        assertThat(redis.commands().keys("{locks:*}:tokens"))
                .isNotEmpty()
                .allSatisfy(key -> assertThat(redis.commands().pttl(key)).isPositive());
    }

    @Test
    void repeatedChecksLeaveNoFurtherKeys() {
        try (RedisLockBackend backend =
                RedisLockBackend.builder(redis.uri).namespace("repeated").build()) {
            for (int i = 0; i < 5; i++) {
                backend.check().join();
            }
        }

        assertThat(redis.commands().keys("{repeated:*:token*")).hasSize(1);
    }

    @Test
    void evictionIsReported() {
        redis.commands().configSet("maxmemory-policy", "allkeys-lru");
        assertThat(check(redis.uri).findings())
                .as("without a limit nothing is evicted")
                .isEmpty();

        redis.commands().configSet("maxmemory", "100mb");

        assertThat(check(redis.uri).findings())
                .singleElement()
                .asString()
                .contains("maxmemory-policy is allkeys-lru")
                .contains("noeviction");
    }

    /** Snapshots are too infrequent for locks: a crash frees all locks that were acquired since the last one. */
    @ParameterizedTest
    @ValueSource(strings = {"", "900 1", "3600 1 300 100 60 10000"})
    void persistenceThatLosesLocksIsReported(String snapshots) {
        redis.commands().configSet("appendonly", "no");
        redis.commands().configSet("save", snapshots);

        assertThat(check(redis.uri).findings()).singleElement().asString().contains("set appendonly to yes");
    }

    @Test
    void aFileThatIsNeverSyncedIsReported() {
        redis.commands().configSet("appendfsync", "no");

        assertThat(check(redis.uri).findings()).singleElement().asString().contains("appendfsync is no");
    }

    @Test
    void aUserWithoutAdminPermissionsCanLockAndGetsFindingsFromInfo() {
        redis.commands().configSet("appendonly", "no");
        redis.commands().configSet("maxmemory-policy", "volatile-lru");
        redis.commands().configSet("maxmemory", "100mb");
        Acl.setUser(redis.commands(), "locker", "on >secret +@all ~{locks:* resetchannels &{locks:* -@admin");
        RedisURI uri = RedisURI.builder(redis.uri)
                .withAuthentication("locker", "secret")
                .build();

        assertThat(check(uri).findings())
                .satisfiesExactly(
                        eviction -> assertThat(eviction).contains("maxmemory-policy is volatile-lru"),
                        persistence -> assertThat(persistence).contains("appendonly is no"));
        configure();
        assertThat(check(uri).findings()).singleElement().asString().contains("unknown", ": appendfsync;");
        try (RedisLockBackend backend =
                RedisLockBackend.builder(uri).namespace("locks").build()) {
            assertThat(backend.acquire(claim("of locker", LONG, LONG)).join()).isPresent();
        }
    }

    @Test
    @Tag("faults")
    void theDocumentedPermissionsAreEnoughToPassLocksOn() throws IOException {
        Acl.setDocumentedUser(redis.commands(), "narrow", "locks");
        Acl.setUser(redis.commands(), "narrow", "-config");
        assertHandsOnPastTheDead();

        // Without PUBSUB the script cannot count listeners: a dead waiter delays the next one by its claim time.
        redis.commands().aclSetuser("narrow", AclSetuserArgs.Builder.on().removeCommand(CommandType.PUBSUB));
        assertHandsOnPastTheDead();

        RedisURI uri = RedisURI.builder(redis.uri)
                .withAuthentication("narrow", "secret")
                .build();
        assertThat(check(uri).findings()).singleElement().asString().contains("unknown", ": appendfsync;");
        Acl.setUser(redis.commands(), "narrow", "-info");
        assertThat(check(uri).findings())
                .singleElement()
                .asString()
                .contains("unknown", "maxmemory-policy, appendonly, appendfsync");
        redis.commands().aclSetuser("narrow", AclSetuserArgs.Builder.on().removeCommand(CommandType.PUBLISH));
        assertThatThrownBy(() -> check(uri)).hasMessageContainingAll("+publish", "may also restrict scripts");
    }

    @Test
    void theDocumentedPermissionsAreEnoughForSharedLocks() {
        RedisLockBackend limited = closedAfterTheTest(redis.backend(redis.asUserOfLocks()));
        List<LockGrant> permits = Stream.generate(
                        () -> held(limited::acquire, claim("a", LONG, LONG).shared(2)))
                .limit(2)
                .toList();

        assertThat(limited.acquire(claim("a", LONG, Duration.ZERO).shared(2)).join())
                .isEmpty();
        assertThat(limited.inspect("a").join().holders()).hasSize(2);
        assertThat(limited.renew(permits).join()).allMatch(Renewal.Renewed.class::isInstance);
        assertThat(permits)
                .allMatch(
                        permit -> limited.release(permit.claim(), Duration.ZERO).join());
    }

    @Test
    void theDocumentedPermissionsAreEnoughForAnotherDatabase() {
        RedisURI second =
                RedisURI.builder(redis.asUserOfLocks()).withDatabase(1).build();

        assertThat(closedAfterTheTest(redis.backend(second)).check()).succeedsWithin(LONG);
    }

    private void assertHandsOnPastTheDead() throws IOException {
        RedisURI uri = RedisURI.builder(redis.uri)
                .withAuthentication("narrow", "secret")
                .build();
        Duration lease = Duration.ofSeconds(30);
        try (TcpProxy network = new TcpProxy(uri.getPort());
                RedisLockBackend one =
                        RedisLockBackend.builder(uri).namespace("locks").build();
                RedisLockBackend two =
                        RedisLockBackend.builder(uri).namespace("locks").build()) {
            LockClaim holder = claim("a", Duration.ofSeconds(4), Duration.ZERO);
            assertThat(one.acquire(holder).join()).isPresent();
            RedisURI behindProxy =
                    RedisURI.builder(uri).withPort(network.port()).build();
            try (RedisLockBackend dead =
                    RedisLockBackend.builder(behindProxy).namespace("locks").build()) {
                var _ = dead.acquire(claim("a", lease, lease));
                awaitWaiters(one, 1);
                network.goDown();
            }
            LockClaim waiter = claim("a", lease, lease);
            var waiting = two.acquire(waiter);
            awaitWaiters(one, 2);

            assertThat(one.release(holder, Duration.ZERO)).succeedsWithin(TIMEOUT);

            assertThat(waiting)
                    .succeedsWithin(TIMEOUT)
                    .satisfies(grant -> assertThat(grant).isPresent());
            assertThat(two.release(waiter, Duration.ZERO)).succeedsWithin(TIMEOUT);
        }
    }

    private static void awaitWaiters(RedisLockBackend backend, int count) {
        await().until(() -> backend.inspect("a").join().waiters().size() == count);
    }

    private static BackendStatus check(RedisURI uri) {
        try (RedisLockBackend backend =
                RedisLockBackend.builder(uri).namespace("locks").build()) {
            return backend.check().join();
        }
    }
}
