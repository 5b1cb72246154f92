package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.recipes.guide.ReportLocks;
import io.distributedlock.testserver.RedisServerExtension;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The second lock manager in docs/locks-in-code.md does what the page says. */
class ReportLocksTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.any();

    @Test
    void autoConfiguredManagerKeepsItsStore() {
        LockRequest request = LockRequest.of("report:" + UUID.randomUUID()).waitTime(Duration.ofSeconds(30));
        Locking.application(ReportLocks.class)
                .withPropertyValues("reports.redis-url=" + redis.uri())
                .run(context -> {
                    LockManager reports = context.getBean("reports", LockManager.class);
                    LockManager standard = context.getBean(LockManager.class);
                    assertThat(standard).isNotSameAs(reports);
                    try (Lease inRedis = reports.acquireAsync(request).join();
                            Lease inMemory = standard.acquireAsync(request).join()) {
                        assertThat(inRedis.isHeld()).isTrue();
                        assertThat(inMemory.isHeld()).isTrue();
                    }
                });
    }
}
