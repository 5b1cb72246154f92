package io.distributedlock.redis.quorum;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.distributedlock.redis.ClosingTests;
import io.distributedlock.redis.Redis;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.testserver.TcpProxy;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs in isolation, because it counts the servers' commands. */
@Isolated
@Tag("topologies")
class RedisQuorumTests extends ClosingTests {

    private static final int GRANTS = 3_000;

    @RegisterExtension
    static final OldNodes NODES = new OldNodes();

    private final List<Redis> nodes = new ArrayList<>();

    @BeforeEach
    void openNamespace() {
        for (String uri : NODES.uris()) {
            nodes.add(closedAfterTheTest(
                            nodes.isEmpty() ? new Redis(uri) : nodes.get(0).at(uri))
                    .old());
        }
    }

    private RedisQuorumLockBackend backend(Duration ahead) {
        return closedAfterTheTest(RedisQuorumLockBackend.builder(
                        NODES.uris().stream().map(RedisURI::create).toList())
                .namespace(nodes.get(0).namespace)
                .micros(() ->
                        ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now().plus(ahead)))
                .build());
    }

    @Test
    void anUncontendedGrantTakesOneRound() {
        RedisQuorumLockBackend backend = backend(Duration.ZERO);

        assertThat(rounds(List.of(backend))).isLessThanOrEqualTo(1.01);
    }

    @Test
    void anInstanceWhoseClockIsAheadCostsTheOthersNoSecondRoundEachTime() {
        assertThat(rounds(List.of(backend(Duration.ofSeconds(3)), backend(Duration.ZERO), backend(Duration.ZERO))))
                .isLessThanOrEqualTo(1.15);
    }

    @Test
    void anInstanceWhoseClockIsFarOffGetsLocksAndTokensGrow() {
        long last = 0;
        for (Duration ahead : List.of(Duration.ofHours(5), Duration.ofHours(-5), Duration.ZERO, Duration.ofDays(9))) {
            RedisQuorumLockBackend backend = backend(ahead);
            LockClaim claim = claim("a", LONG, Duration.ZERO);
            LockGrant grant = held(backend::acquire, claim);
            assertThat(grant.token()).isGreaterThan(last);
            last = grant.token();
            backend.release(claim, Duration.ZERO).join();
        }
    }

    /** Lets instances take turns on a few locks. Returns the number of acquire requests per node and grant. */
    private double rounds(List<RedisQuorumLockBackend> instances) {
        instances.forEach(instance -> turn(instance, "connects"));
        long before = scripts();
        for (int i = 0; i < GRANTS; i++) {
            turn(instances.get(i % instances.size()), "lock-" + i % 7);
        }
        double rounds = (double) (scripts() - before) / GRANTS / nodes.size() - 1; // without the release
        System.out.printf("%.3f rounds for a grant, with %d instances%n", rounds, instances.size());
        return rounds;
    }

    private static void turn(RedisQuorumLockBackend instance, String name) {
        LockClaim claim = claim(name, LONG, Duration.ZERO);
        held(instance::acquire, claim);
        assertThat(instance.release(claim, Duration.ZERO).join()).isTrue();
    }

    private long scripts() {
        return nodes.stream().mapToLong(Redis::scriptCalls).sum();
    }

    @Test
    void aReleaseThatAServerMissedIsRetried() throws IOException {
        TcpProxy proxy = closedAfterTheTest(new TcpProxy(nodes.get(0).uri.getPort()));
        RedisQuorumLockBackend backend = reachingTheFirstBy(proxy);
        LockClaim claim = claim("a", LONG, Duration.ZERO);
        held(backend::acquire, claim);
        await().untilAsserted(() -> assertThat(nodes.get(0).stored.leftovers()).isNotEmpty());

        proxy.goDown();
        assertThat(backend.release(claim, Duration.ZERO).join()).isTrue();
        proxy.restore();

        await().atMost(Duration.ofSeconds(20)) // its lease is longer
                .untilAsserted(() -> assertThat(nodes.get(0).stored.leftovers()).isEmpty());
    }

    @Test
    void aServerThatWasUnreachableWhileAClaimWaitedKeepsItsGrant() throws IOException {
        TcpProxy proxy = closedAfterTheTest(new TcpProxy(nodes.get(0).uri.getPort()));
        RedisQuorumLockBackend waiting = reachingTheFirstBy(proxy);
        RedisQuorumLockBackend holding = backend(Duration.ZERO);
        LockClaim first = claim("a", LONG, Duration.ZERO);
        held(holding::acquire, first);
        CompletableFuture<Optional<LockGrant>> next = waiting.acquire(claim("a", LONG, LONG));

        proxy.goDown();
        pass(Duration.ofMillis(1500)); // the claim keeps retrying, and withdraws its offers
        proxy.restore();
        await().ignoreExceptions().until(() -> waiting.check().join().findings().isEmpty());
        holding.release(first, Duration.ZERO).join();

        LockGrant grant = next.join().orElseThrow();
        await().untilAsserted(
                        () -> { // the other nodes may have granted the lock without this one
                            waiting.renew(List.of(grant)).join();
                            assertThat(nodes.get(0).stored.leftovers()).isNotEmpty();
                        });
        pass(Duration.ofSeconds(3));
        assertThat(nodes).allSatisfy(node -> assertThat(node.stored.leftovers()).isNotEmpty());
    }

    private RedisQuorumLockBackend reachingTheFirstBy(TcpProxy proxy) {
        List<RedisURI> uris =
                new ArrayList<>(NODES.uris().stream().map(RedisURI::create).toList());
        uris.set(0, RedisURI.create("redis://" + proxy.address()));
        return closedAfterTheTest(RedisQuorumLockBackend.builder(uris)
                .namespace(nodes.get(0).namespace)
                .build());
    }

    @Test
    void aServerThatIsNamedTwiceHasOneVote() {
        int port = nodes.get(0).uri.getPort();
        List<RedisURI> uris = Stream.of(
                        "redis://127.0.0.1:" + port,
                        "redis://localhost:" + port,
                        NODES.uris().get(1))
                .map(RedisURI::create)
                .toList();
        RedisQuorumLockBackend backend = closedAfterTheTest(RedisQuorumLockBackend.builder(uris)
                .namespace(nodes.get(0).namespace)
                .build());

        assertThat(backend.check().join().findings())
                .singleElement()
                .asString()
                .contains("is the same server as", "use a separate server for each node");
    }

    @Test
    void invalidNodeCountsAreRejected() {
        for (List<String> uris : List.of(
                List.<String>of(),
                List.of("redis://a", "redis://b"),
                List.of("redis://a", "redis://b", "redis://c", "redis://d"))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> RedisQuorumLockBackend.builder(
                            uris.stream().map(RedisURI::create).toList()))
                    .withMessageContaining("odd number of Redis servers, at least 3, but there are " + uris.size());
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RedisQuorumLockBackend.builder(Stream.of("redis://a", "redis://b", "redis://a")
                        .map(RedisURI::create)
                        .toList()))
                .withMessageContaining("must be a separate server");
    }
}
