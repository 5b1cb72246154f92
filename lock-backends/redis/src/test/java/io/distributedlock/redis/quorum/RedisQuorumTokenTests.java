package io.distributedlock.redis.quorum;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.redis.ClosingTests;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.testserver.RedisNodesExtension;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code -Dcontract.grants=100000} runs the number of grants that the docs cite. */
@Tag("topologies")
class RedisQuorumTokenTests extends ClosingTests {

    private static final int GRANTS = Integer.getInteger("contract.grants", 2_000);
    private static final int NAMES = 8;
    private static final Duration LONGEST_LEASE = Duration.ofSeconds(3);

    @RegisterExtension
    static final RedisNodesExtension NODES = new RedisNodesExtension(3);

    private final AtomicInteger grants = new AtomicInteger();
    private final AtomicBoolean ended = new AtomicBoolean();
    private List<RedisQuorumLockBackend> instances;

    private RedisQuorumLockBackend backend(int millisAhead) {
        return closedAfterTheTest(RedisQuorumLockBackend.builder(
                        NODES.uris().stream().map(RedisURI::create).toList())
                .maxLeaseTime(LONGEST_LEASE)
                .micros(() ->
                        ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now().plusMillis(millisAhead)))
                .build());
    }

    @Test
    void tokensGrowWhileNodesLoseTheirDataOneByOneAndAllAtOnce() {
        instances = Stream.of(-700, 0, 700).map(this::backend).toList();
        awaitAllNodes();
        List<CompletableFuture<Void>> callers = IntStream.range(0, NAMES)
                .mapToObj(
                        i -> CompletableFuture.runAsync(() -> takeTurns("lock-" + i), task -> new Thread(task).start()))
                .toList();

        int losses = 0;
        do {
            loseData(0);
            loseData(1);
            loseData(2);
            loseData(0, 1, 2);
            losses += 6;
        } while (grants.get() < GRANTS && callers.stream().noneMatch(CompletableFuture::isDone));

        ended.set(true);
        CompletableFuture.allOf(callers.toArray(CompletableFuture[]::new)).join();
        System.out.printf(
                "%d grants, each with a greater token; nodes lost their data %d times%n", grants.get(), losses);
    }

    private void loseData(int... nodes) {
        for (int node : nodes) {
            NODES.kill(node);
        }
        for (int node : nodes) {
            NODES.start(node);
        }
        awaitAllNodes();
    }

    private void awaitAllNodes() {
        instances.forEach(instance -> await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptions()
                .until(() -> instance.check().join().findings().isEmpty()));
    }

    /** Acquires the lock repeatedly, alternating between the instances. */
    private void takeTurns(String name) {
        long last = 0;
        for (int turn = 0; !ended.get(); turn++) {
            RedisQuorumLockBackend instance = instances.get(turn % instances.size());
            LockClaim claim = claim(name, LONGEST_LEASE, LONG);
            long token = instance.acquire(claim)
                    .thenApply(grant -> grant.orElseThrow().token())
                    .exceptionally(_ -> 0L)
                    .join();
            if (token > 0) {
                assertThat(token).as("token of %s", name).isGreaterThan(last);
                last = token;
                grants.incrementAndGet();
            }
            instance.release(claim, Duration.ZERO).exceptionally(_ -> false).join();
        }
    }
}
