package io.distributedlock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.testserver.RedisSentinelExtension;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** After a plain {@code SENTINEL FAILOVER}, the old primary keeps granting locks that the new one never gets. */
@Tag("topologies")
class RedisPlannedFailoverTests extends ClosingTests {

    @RegisterExtension
    static final RedisSentinelExtension SERVERS = new RedisSentinelExtension();

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void newPrimaryHasEveryLockThatWasGranted() throws Exception {
        SERVERS.disableAutomaticFailover();
        Redis redis = closedAfterTheTest(new Redis(SERVERS.uri()));
        LockEngine locks = closedAfterTheTest(LockEngine.builder(closedAfterTheTest(redis.backend()))
                .shutdownTimeout(Duration.ZERO)
                .build());
        Queue<Lease> held = new ConcurrentLinkedQueue<>();
        ScheduledExecutorService callers = Executors.newSingleThreadScheduledExecutor();
        closedAfterTheTest(callers::shutdownNow);
        callers.scheduleWithFixedDelay(
                () -> locks.acquireAsync(LockRequest.of("order:" + UUID.randomUUID()))
                        .thenAccept(held::add),
                0,
                20,
                TimeUnit.MILLISECONDS);
        awaitFurtherGrants(held);

        for (int round = 0; round < Integer.getInteger("failover.rounds", 1); round++) {
            SERVERS.failOver();
            int next = SERVERS.awaitPrimary(0);
            awaitFurtherGrants(held);

            try (Redis there = redis.at(SERVERS.uri(next))) {
                assertThat(List.copyOf(held))
                        .filteredOn(lease -> !lease.isHeld()
                                || there.stored.holderOf(lease.name()).isEmpty())
                        .as("lost locks, of %s", held.size())
                        .isEmpty();
            }
        }
    }

    private static void awaitFurtherGrants(Queue<Lease> held) {
        int before = held.size();
        await().atMost(TIMEOUT).until(() -> held.size() > before + 20);
    }
}
