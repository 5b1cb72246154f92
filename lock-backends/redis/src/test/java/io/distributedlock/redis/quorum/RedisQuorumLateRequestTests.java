package io.distributedlock.redis.quorum;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.redis.ClosingTests;
import io.distributedlock.redis.Redis;
import io.distributedlock.redis.internal.server.FieldCodec;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.TcpProxy;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A request that arrives late or twice neither removes a granted lock nor brings back a released one. */
@Tag("topologies")
class RedisQuorumLateRequestTests extends ClosingTests {

    private static final String LOCK = "a";

    @RegisterExtension
    static final OldNodes NODES = new OldNodes();

    private final List<Redis> nodes = new ArrayList<>();
    private final List<TcpProxy> proxies = new ArrayList<>();
    private final LockClaim claim = claim(LOCK, LONG, Duration.ZERO);
    private volatile Duration clockAhead = Duration.ZERO;
    private RedisQuorumLockBackend backend;

    @BeforeEach
    void connect() throws IOException {
        for (String uri : NODES.uris().subList(0, 3)) {
            Redis node = closedAfterTheTest(
                    nodes.isEmpty() ? new Redis(uri) : nodes.get(0).at(uri));
            nodes.add(node.old());
            proxies.add(closedAfterTheTest(new TcpProxy(node.uri.getPort())));
        }
        backend = closedAfterTheTest(RedisQuorumLockBackend.builder(proxies.stream()
                        .map(proxy -> RedisURI.create("redis://" + proxy.address()))
                        .toList())
                .namespace(nodes.get(0).namespace)
                .maxLeaseTime(Duration.ofMinutes(10))
                .micros(() -> micros(clockAhead))
                .build());
        awaitAllReplies();
        proxies.forEach(TcpProxy::recordRequests);
    }

    @Test
    void aWithdrawnOfferThatAMajorityStillHasIsNotTakenForTheGrant() throws IOException {
        nodes.subList(1, 3).forEach(node -> store(node, "x rival 1"));
        assertThat(backend.acquire(claim).join()).isEmpty();
        awaitAllReplies();
        String token =
                nodes.get(0).commands().get(nodes.get(0).keys.ofLock(LOCK).nameToken());
        nodes.forEach(RedisQuorumLateRequestTests::clear);
        nodes.forEach(node -> store(node, "x %s %s".formatted(FieldCodec.encode(claim.holder()), token)));

        assertOutlastsEarlierRequests(held(backend::acquire, claim));
    }

    /** Each of three claims has won one node. The rivals withdraw their offers, as they do after a refusal. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSplitVoteIsNoRefusal(boolean isForTheLastPermit) {
        if (isForTheLastPermit) {
            nodes.forEach(node -> store(node, "0 holder 1"));
        }
        String slot = isForTheLastPermit ? "1" : "x";
        store(nodes.get(1), slot + " first 2");
        store(nodes.get(2), slot + " second 3");
        proxies.forEach(proxy -> proxy.delayReplies(Duration.ofMillis(300)));
        long scripts = nodes.get(1).scriptCalls() + nodes.get(2).scriptCalls();

        var offer = backend.acquire(isForTheLastPermit ? claim.shared(2) : claim);
        await().until(() -> nodes.get(1).scriptCalls() + nodes.get(2).scriptCalls() >= scripts + 2);
        nodes.subList(1, 3).forEach(RedisQuorumLateRequestTests::clear);

        assertThat(offer.join()).isPresent();
    }

    @Test
    void theWithdrawalOfAGreaterTokenDoesNotRemoveTheGrant() throws IOException {
        clockAhead = Duration.ofHours(5);
        nodes.forEach(node -> store(node, "x rival 1"));
        assertThat(backend.acquire(claim).join()).isEmpty();
        awaitAllReplies();
        nodes.forEach(RedisQuorumLateRequestTests::clear);

        assertOutlastsEarlierRequests(held(backend::acquire, claim));
    }

    @Test
    void anOfferOfALaterRoundDoesNotRemoveTheGrant() throws IOException {
        String last = Long.toString(micros(LONG));
        nodes.forEach(node -> node.commands().set(node.keys.ofLock(LOCK).nameToken(), last));

        assertOutlastsEarlierRequests(held(backend::acquire, claim));
    }

    @Test
    void aForcedReleaseDoesNotRemoveALaterGrant() throws IOException {
        backend.forceRelease(LOCK).join();

        assertOutlastsEarlierRequests(held(backend::acquire, claim));
    }

    /** The other holders have a greater limit, so the semaphore has no room for this permit to be added again. */
    @Test
    void aRepeatedRestoreDoesNotRemoveAPermit() throws IOException {
        LockGrant grant = held(backend::acquire, claim.shared(1));
        awaitAllReplies();
        Redis node = nodes.get(2);
        clear(node);
        await().until(() -> {
            backend.renew(List.of(grant)).join();
            return !entries(node).isEmpty();
        });
        store(node, "1 other 1");

        proxies.get(2).repeatRequests();

        assertThat(entries(node)).hasSize(2);
    }

    @Test
    void aRenewalDoesNotRestoreALeaseThatWasReleasedMeanwhile() {
        LockGrant grant = held(backend::acquire, claim.shared(0));
        awaitAllReplies();
        clear(nodes.get(2));
        proxies.get(2).delayReplies(Duration.ofMillis(300));

        assertThat(backend.renew(List.of(grant)).join()).hasOnlyElementsOfType(Renewal.Renewed.class);
        backend.release(grant.claim(), Duration.ZERO).join();
        awaitAllReplies(); // to the renewal
        awaitAllReplies(); // to what that reply has caused

        assertThat(nodes).allSatisfy(node -> assertThat(entries(node)).isEmpty());
    }

    /** Another lock of the hash slot has had a greater token, and its own key has expired since. */
    @Test
    void aSmallerTokenDoesNotLowerTheTokenOfItsHashSlot() {
        String greater = Long.toString(micros(LONG));
        for (Redis node : nodes) {
            node.commands().set(node.keys.ofLock(LOCK).slotToken(), greater);
            node.commands().set(node.keys.ofLock(LOCK).nameToken(), "1");
        }

        assertThat(held(backend::acquire, claim).token()).isLessThan(Long.parseLong(greater));
        awaitAllReplies();

        assertThat(nodes)
                .allSatisfy(node -> assertThat(
                                node.commands().get(node.keys.ofLock(LOCK).slotToken()))
                        .isEqualTo(greater));
    }

    private void assertOutlastsEarlierRequests(LockGrant grant) throws IOException {
        awaitAllReplies();
        for (TcpProxy proxy : proxies) {
            proxy.repeatRequests();
        }
        assertThat(backend.renew(List.of(grant)).join()).hasOnlyElementsOfType(Renewal.Renewed.class);
    }

    /** A call returns when a majority has replied, so its requests may still be pending on the other node. */
    private void awaitAllReplies() {
        await().ignoreExceptions().until(() -> backend.check().join().findings().isEmpty());
    }

    private static long micros(Duration ahead) {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now().plus(ahead));
    }

    /** @param entry slot, holder and token */
    private static void store(Redis node, String entry) {
        double end = (double) Instant.now().plus(LONG).toEpochMilli();
        node.commands().zadd(node.keys.lock(LOCK), end, entry + " shop&host&main");
    }

    private static List<String> entries(Redis node) {
        return node.commands().zrange(node.keys.lock(LOCK), 0, -1);
    }

    private static void clear(Redis node) {
        node.commands().del(node.keys.lock(LOCK));
    }
}
