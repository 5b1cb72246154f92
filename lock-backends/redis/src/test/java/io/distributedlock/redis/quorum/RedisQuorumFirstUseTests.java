package io.distributedlock.redis.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.testserver.RedisNodesExtension;
import io.distributedlock.testserver.TcpProxy;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Servers that no instance of the namespace has observed yet. */
@Tag("topologies")
class RedisQuorumFirstUseTests {

    /** Longer than a call is retried without a warm-up. */
    private static final Duration MAX_LEASE = Duration.ofSeconds(8);

    @RegisterExtension
    static final RedisNodesExtension NODES = new RedisNodesExtension(3);

    private static RedisURI node(int number) {
        return RedisURI.create(NODES.uris().get(number));
    }

    private static RedisQuorumLockBackend backend(String namespace, Duration maxLease, List<RedisURI> nodes) {
        return RedisQuorumLockBackend.builder(nodes)
                .namespace(namespace)
                .maxLeaseTime(maxLease)
                .build();
    }

    @Test
    void firstCallWaitsForTheServersAndLaterProcessesDoNot() {
        List<RedisURI> nodes = List.of(node(0), node(1), node(2));
        long start = System.nanoTime();
        try (RedisQuorumLockBackend first = backend("new", MAX_LEASE, nodes);
                LockEngine engine = LockEngine.builder(first).build();
                Lease lease = engine.acquire(LockRequest.of("a").waitTime(Duration.ZERO))) {
            assertThat(lease.isHeld()).isTrue();
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(MAX_LEASE);
        }

        try (RedisQuorumLockBackend later = backend("new", Duration.ofHours(1), nodes)) {
            assertThat(later.warmUp()).succeedsWithin(Duration.ofMinutes(1));
        }
    }

    @Test
    void warmUpDoesNotWaitWhileAMajorityIsDown() throws IOException {
        try (TcpProxy one = new TcpProxy(node(1).getPort());
                TcpProxy two = new TcpProxy(node(2).getPort())) {
            one.goDown();
            two.goDown();
            List<RedisURI> nodes = List.of(
                    node(0), RedisURI.create("redis://" + one.address()), RedisURI.create("redis://" + two.address()));
            try (RedisQuorumLockBackend backend = backend("down", Duration.ofHours(1), nodes)) {
                assertThat(backend.warmUp()).succeedsWithin(Duration.ofMinutes(1));
            }
        }
    }
}
