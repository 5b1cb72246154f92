package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.testserver.RedisNodesExtension;
import java.time.Duration;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class RedisQuorumLockAutoConfigurationTests {

    @RegisterExtension
    static final RedisNodesExtension NODES = new RedisNodesExtension(3);

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(RedisQuorumLockAutoConfiguration.class, LockAutoConfiguration.class))
            .withPropertyValues("lock.backend=redis-quorum");

    @Test
    @Tag("timing")
    void firstCallInANewNamespaceGetsItsLock() {
        application
                .withPropertyValues(
                        "lock.redis.quorum.urls=" + String.join(",", NODES.uris()),
                        "lock.redis.quorum.max-lease-time=8s",
                        "lock.wait-time=0")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    LockBackend backend = context.getBean(LockBackend.class);
                    assertThat(backend.description()).contains(NODES.uris());
                    assertThat(backend.warmUp()).as("the startup has waited").isDone();
                    try (Lease lease = context.getBean(LockManager.class).acquire(LockRequest.of("wired"))) {
                        assertThat(lease.isHeld()).isTrue();
                        assertThat(lease.remaining()).isLessThanOrEqualTo(Duration.ofSeconds(8));
                    }
                });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "| there are 0",
                "redis://:secret@a | there are 1: [redis://a:6379]",
                "redis://a,redis://b,redis://c,redis://d | there are 4",
                "redis://a,redis://b,redis://a:6379/1 | must be a separate server",
                "redis://a,redis://b,redis-sentinel://c#main | without Sentinels",
                "redis://a,redis://b,redis://:sec#ret@c | lock.redis.quorum.urls is not a Redis URI"
            })
    void serversThatCannotFormAQuorumFailAtStartup(String urls, String problem) {
        application
                .withPropertyValues("lock.redis.quorum.urls=" + (urls == null ? "" : urls))
                .run(context -> {
                    assertThat(context).hasFailed();
                    assertThat(Throwables.getStackTrace(context.getStartupFailure()))
                            .contains("lock.redis.quorum.urls", problem)
                            .doesNotContain("secret", "sec#");
                });
    }

    @Test
    void aLockDelayThatLeavesNoTimeForTheLeaseFailsAtStartup() {
        application
                .withPropertyValues("lock.redis.quorum.urls=redis://a,redis://b,redis://c", "lock.lock-delay=16s")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("lock.lock-delay=16s")
                        .hasMessageContaining("lock.redis.quorum.max-lease-time (30s)"));
    }
}
