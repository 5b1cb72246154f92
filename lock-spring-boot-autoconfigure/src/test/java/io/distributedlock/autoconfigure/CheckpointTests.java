package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.testserver.RedisServerExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;

/** Simulates a JVM checkpoint through a JVM-wide property. No connection may be open at the checkpoint. */
@Tag("timing")
@Isolated
class CheckpointTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.any();

    static class LocksTooEarly {
        final Throwable failure;

        LocksTooEarly(LockManager locks) {
            failure = catchThrowable(() -> locks.acquire(LockRequest.of("early")));
        }
    }

    @Test
    void locksWorkAfterACheckpointBeforeTheFirstStart() {
        assertThat(new DefaultLifecycleProcessor())
                .as("reads the property only once, and would require such a JVM")
                .isNotNull();
        SpringProperties.setProperty(DefaultLifecycleProcessor.CHECKPOINT_PROPERTY_NAME, "onRefresh");
        try {
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(RedisLockAutoConfiguration.class, LockAutoConfiguration.class))
                    .withPropertyValues("lock.redis.url=" + redis.uri(), "lock.wait-time=0")
                    .withBean(LocksTooEarly.class)
                    .run(context -> {
                        assertThat(context.getBean(LocksTooEarly.class).failure).hasMessageContaining("is closed");
                        context.getBean(LockManager.class)
                                .acquire(LockRequest.of("restored"))
                                .close();
                    });
        } finally {
            SpringProperties.setProperty(DefaultLifecycleProcessor.CHECKPOINT_PROPERTY_NAME, null);
        }
    }
}
