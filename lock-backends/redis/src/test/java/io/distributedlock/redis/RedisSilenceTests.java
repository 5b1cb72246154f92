package io.distributedlock.redis;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Named.named;

import io.distributedlock.redis.quorum.RedisQuorumLockBackend;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.testserver.RedisClusterExtension;
import io.distributedlock.testserver.RedisNodesExtension;
import io.distributedlock.testserver.RedisSentinelExtension;
import io.distributedlock.testserver.TcpProxy;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.SocketAddressResolver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Open connections go silent, as when a firewall forgets them, and new ones work. */
@Tag("topologies")
@Execution(ExecutionMode.CONCURRENT)
class RedisSilenceTests extends ClosingTests {

    @RegisterExtension
    static final RedisNodesExtension NODES = new RedisNodesExtension(3);

    @RegisterExtension
    static final RedisSentinelExtension SENTINELS = new RedisSentinelExtension();

    @RegisterExtension
    static final RedisClusterExtension CLUSTER = new RedisClusterExtension(1);

    /** A request that the engine retries. */
    interface Request extends BiFunction<LockBackend, LockGrant, CompletableFuture<Boolean>> {}

    /** The proxy for each server port. */
    private final Map<Integer, TcpProxy> proxies = new ConcurrentHashMap<>();

    private ClientResources resources;
    private RedisClient client;
    private Redis redis;

    @BeforeEach
    void routeThroughProxies() {
        resources = ClientResources.builder()
                .socketAddressResolver(new SocketAddressResolver() {
                    @Override
                    public SocketAddress resolve(RedisURI server) {
                        return new InetSocketAddress(InetAddress.getLoopbackAddress(), proxyPort(server));
                    }
                })
                .build();
        closedAfterTheTest(resources::shutdown);
        client = closedAfterTheTest(RedisClient.create(resources));
        redis = closedAfterTheTest(new Redis(NODES.uris().get(0)));
    }

    @AfterEach
    void closeProxies() {
        proxies.values().forEach(this::closedAfterTheTest);
    }

    static Stream<Named<Request>> requests() {
        return Stream.of(
                named(
                        "a claim with a long wait time",
                        (backend, _) -> backend.acquire(claim(UUID.randomUUID().toString(), LONG, LONG))
                                .thenApply(granted -> granted.isPresent())),
                named(
                        "the renewal of a long lease",
                        (backend, grant) -> backend.renew(List.of(grant))
                                .thenApply(renewals -> renewals.get(0) instanceof Renewal.Renewed)),
                named("a health check", (backend, _) -> backend.check().thenApply(_ -> true)));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void aSingleServerRecovers(Request request) {
        assertRecovery(single(redis.uri), request);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void aClientWithAShortCommandTimeoutRecovers(Request request) {
        LockBackend backend = single(redis.uri);
        client.setOptions(ClientOptions.builder()
                .timeoutOptions(TimeoutOptions.enabled(Duration.ofSeconds(3)))
                .build());

        assertRecovery(backend, request);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void aPrimaryOfSentinelsRecovers(Request request) {
        assertRecovery(single(RedisURI.create(SENTINELS.uri())), request);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void aClusterRecovers(Request request) {
        RedisClusterClient cluster = closedAfterTheTest(
                RedisClusterClient.create(resources, CLUSTER.uris().get(0)));

        assertRecovery(
                closedAfterTheTest(RedisLockBackend.clusterBuilder(() -> cluster, "the test's")
                        .namespace(redis.namespace)
                        .build()),
                request);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void aQuorumRecovers(Request request) {
        List<RedisURI> nodes = new ArrayList<>();
        for (String node : NODES.uris()) {
            redis.at(node).old().close();
            nodes.add(RedisURI.create("127.0.0.1", proxyPort(RedisURI.create(node))));
        }

        assertRecovery(
                closedAfterTheTest(RedisQuorumLockBackend.builder(nodes)
                        .namespace(redis.namespace)
                        .build()),
                request);
    }

    @Test
    void theSubscriptionIsReplacedAfterAClaimThatWaitedBriefly() {
        RedisLockBackend backend = single(redis.uri);
        held(backend::acquire, claim("a", LONG, LONG));
        String channel = backend.inbox.channel();
        pass(Duration.ofSeconds(2));
        proxies.values().forEach(TcpProxy::silence);
        Retry.untilReply(() -> backend.acquire(claim("replaces the command connection", LONG, Duration.ZERO)));

        // The server still counts the silent subscriber. The claims are too rare to be waiting when a ping is due.
        await().pollInterval(Duration.ofSeconds(2)).atMost(LONG).until(() -> {
            var brief = claim("a", LONG, Duration.ofMillis(200));
            var _ = backend.acquire(brief);
            backend.inspect("a").join();
            backend.release(brief, Duration.ZERO).join();
            return redis.commands().pubsubNumsub(channel).get(channel) > 1;
        });
    }

    private RedisLockBackend single(RedisURI server) {
        return closedAfterTheTest(RedisLockBackend.builder(() -> client, server)
                .namespace(redis.namespace)
                .build());
    }

    private void assertRecovery(LockBackend backend, Request request) {
        LockGrant grant = Retry.untilReply(() -> backend.acquire(claim("held", LONG, LONG)))
                .orElseThrow();
        assertThat(proxies).isNotEmpty();

        proxies.values().forEach(TcpProxy::silence);

        await().ignoreExceptions().until(() -> request.apply(backend, grant).get());
    }

    private int proxyPort(RedisURI server) {
        return proxies.computeIfAbsent(server.getPort(), port -> {
                    try {
                        return new TcpProxy(port);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                })
                .port();
    }
}
