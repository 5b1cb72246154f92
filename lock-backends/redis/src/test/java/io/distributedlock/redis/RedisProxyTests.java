package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.aged;
import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Named.named;

import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.RedisServerExtension;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.cluster.SlotHash;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Proxies and managed services, which may route a script by its first key or reject it. */
class RedisProxyTests extends AbstractRedisTests {

    @RegisterExtension
    static final RedisServerExtension SECOND_SHARD = RedisServerExtension.own();

    private static final int LOCKS = 40;

    private RedisProxy proxy;
    private RedisLockBackend backend;

    @BeforeEach
    void connect() throws IOException {
        proxy = closedAfterTheTest(new RedisProxy(redis.uri, RedisURI.create(SECOND_SHARD.uri())));
        backend = closedAfterTheTest(redis.backend(proxy.uri()));
    }

    static Stream<Named<ToIntFunction<String>>> routes() {
        return Stream.of(
                named("alternate slots", key -> SlotHash.getSlot(key) % 2),
                named("slot ranges", key -> SlotHash.getSlot(key) < SlotHash.SLOT_COUNT / 2 ? 0 : 1),
                named("hash tags ignored", key -> Integer.bitCount(key.hashCode()) % 2));
    }

    @ParameterizedTest
    @MethodSource("routes")
    void shardedLocksHaveOneHolderAndAreRenewedAndReleased(ToIntFunction<String> route) {
        proxy.route(route);

        assertThatLocksWork();
    }

    @Test
    void healthCheckPassesBehindAShardingProxy() {
        proxy.route(key -> key.endsWith(":probe") ? SlotHash.getSlot(key) % 2 : 0);

        assertThat(backend.check()).succeedsWithin(Duration.ofSeconds(20));
        assertThat(isRenewedInBatches(acquireAtOnce())).isFalse();
    }

    @Test
    void healthCheckPassesWithTheAclOfTheManualWithoutBatching() {
        RedisLockBackend limited = closedAfterTheTest(RedisLockBackend.builder(redis.asUserOfLocks())
                .namespace(redis.namespace)
                .batching(false)
                .build());

        assertThat(limited.check()).succeedsWithin(Duration.ofSeconds(20));
    }

    @Test
    void aShardWithFewSlotsIsDetected() {
        proxy.route(key -> SlotHash.getSlot(key) / 200 == 7 ? 1 : 0);

        assertThat(isRenewedInBatches(acquireAtOnce())).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CROSSSLOT Keys in request don't hash to the same slot",
                "ERR 'EVALSHA' command keys must in same slot",
                "ERR refused"
            })
    void locksWorkHoweverCrossSlotScriptsAreRejected(String error) {
        rejectCrossSlot(error);

        assertThatLocksWork();
    }

    @Test
    void renewalsSucceedWhenAnOpenConnectionBeginsToRejectCrossSlotScripts() {
        List<LockGrant> grants = acquireAtOnce();
        await().until(() -> isRenewedInBatches(grants));

        rejectCrossSlot("ERR refused");

        assertThat(isRenewedInBatches(grants)).isFalse();
    }

    @Test
    @Tag("timing")
    void aNewConnectionIsProbedAgain() throws IOException {
        List<LockGrant> grants = acquireAtOnce();
        await().until(() -> isRenewedInBatches(grants));
        grants.forEach(grant -> backend.release(grant.claim(), Duration.ZERO).join());

        proxy.route(key -> SlotHash.getSlot(key) % 2);
        proxy.cut();
        Retry.untilReply(() -> backend.inspect("reconnects"));

        assertThatLocksWork();
    }

    @Test
    void aRenewalThatWasBatchedForTheLastConnectionIsSplitForTheNext() throws IOException {
        proxy.route(key -> key.contains("lock-") ? SlotHash.getSlot(key) % 2 : 0); // passes the probe
        List<LockGrant> grants =
                claims().stream().map(claim -> held(backend::acquire, claim)).toList();

        proxy.route(key -> SlotHash.getSlot(key) % 2);
        proxy.cut();

        assertThat(Retry.untilReply(() -> backend.renew(grants))).noneMatch(Renewal.NotHeld.class::isInstance);
    }

    @Test
    void batchingStartsOnceAServerThatRefusedWritesAcceptsThem() {
        proxy.reject(_ -> "LOADING Redis is loading the dataset in memory");
        assertThat(backend.inspect("connects")).failsWithin(TIMEOUT);

        proxy.reject(_ -> null);

        List<LockGrant> grants = acquireAtOnce();
        await().until(() -> isRenewedInBatches(grants));
    }

    @Test
    void aUserWithTheDocumentedPermissionsGetsBatches() {
        RedisLockBackend restricted = closedAfterTheTest(redis.backend(redis.asUserOfLocks()));
        List<LockGrant> grants =
                claims().stream().map(claim -> held(restricted::acquire, claim)).toList();
        long before = redis.scriptCalls();

        assertThat(restricted.renew(grants).join()).allMatch(Renewal.Renewed.class::isInstance);

        assertThat(redis.scriptCalls() - before).isEqualTo(1);
        assertThat(redis.commands().keys("{" + redis.namespace + ":*:probe")).isEmpty();
    }

    @Test
    void withoutBatchingNoScriptSpansLocks() {
        backend = closedAfterTheTest(RedisLockBackend.builder(proxy.uri())
                .namespace(redis.namespace)
                .batching(false)
                .build());

        backend.renew(acquireAtOnce()).join();

        assertThat(proxy.takeScripts()).hasSizeGreaterThanOrEqualTo(2 * LOCKS).noneMatch(RedisProxyTests::isCrossSlot);
    }

    /** After some seconds, the backend opens a connection for renewals. If it is refused, it must be closed. */
    @Test
    void aLongHoldIsRenewedBehindAProxyThatRefusesScriptsWithoutKeys() {
        LockGrant old = aged(held(backend::acquire, claim("a", LONG, Duration.ZERO)), Duration.ofSeconds(5));

        await().until(() -> {
            backend.renew(List.of(old)).join();
            return proxy.hasConnectionWithoutKeyEnded();
        });

        assertThat(backend.renew(List.of(old)).join()).singleElement().isInstanceOf(Renewal.Renewed.class);
    }

    @Test
    void aProxyThatDemandsLiteralKeysIsExplained() {
        proxy.reject(
                _ ->
                        "ERR bad lua script for redis cluster, all the keys that the script uses should be passed using the KEYS array");

        assertThat(backend.acquire(claim("a", LONG, Duration.ZERO)))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("script_check_enable");
    }

    @Test
    void aServiceThatRestrictsScriptsIsExplained() {
        Throwable refusal =
                catchThrowable(() -> redis.commands().eval("return redis.call('save')", ScriptOutputType.STATUS));
        proxy.reject(_ -> refusal.getMessage());

        assertThat(List.<CompletableFuture<?>>of(backend.acquire(claim("a", LONG, Duration.ZERO)), backend.check()))
                .allSatisfy(reply -> assertThat(reply)
                        .failsWithin(TIMEOUT)
                        .withThrowableThat()
                        .withMessageContainingAll("may restrict scripts", "'Proxies and managed services'"));
    }

    private void rejectCrossSlot(String error) {
        proxy.reject(keys -> isCrossSlot(keys) ? error : null);
    }

    private static boolean isCrossSlot(List<String> keys) {
        return keys.stream().map(SlotHash::getSlot).distinct().count() > 1;
    }

    private void assertThatLocksWork() {
        RedisLockBackend other = closedAfterTheTest(redis.backend(proxy.uri()));
        List<LockGrant> grants = acquireAtOnce();
        assertThat(claims()).noneMatch(claim -> other.acquire(claim).join().isPresent());

        assertThat(isRenewedInBatches(grants)).isFalse();

        List<CompletableFuture<Boolean>> releases = grants.stream()
                .map(grant -> backend.release(grant.claim(), Duration.ZERO))
                .toList();
        assertThat(releases).allMatch(CompletableFuture::join);
        assertThat(claims()).allMatch(claim -> other.acquire(claim).join().isPresent());
    }

    private List<LockGrant> acquireAtOnce() {
        List<CompletableFuture<Optional<LockGrant>>> grants =
                claims().stream().map(backend::acquire).toList();
        return grants.stream().map(grant -> grant.join().orElseThrow()).toList();
    }

    /** Asserts that all leases are renewed. */
    private boolean isRenewedInBatches(List<LockGrant> grants) {
        proxy.takeScripts();
        assertThat(backend.renew(grants).join()).hasSize(LOCKS).allMatch(Renewal.Renewed.class::isInstance);
        return proxy.takeScripts().size() < LOCKS;
    }

    private static List<LockClaim> claims() {
        return IntStream.range(0, LOCKS)
                .mapToObj(i -> claim("lock-" + i, LONG, Duration.ZERO))
                .toList();
    }
}
