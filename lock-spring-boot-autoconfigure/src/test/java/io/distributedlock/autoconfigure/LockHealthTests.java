package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.fencing.Fence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.annotation.Transactional;

@ExtendWith(OutputCaptureExtension.class)
@Isolated
class LockHealthTests {

    static class Payments {
        @Transactional
        @DistributedLock(name = "a", guarantee = Guarantee.CORRECTNESS)
        public void pay() {}
    }

    /** Uses the fence directly. */
    static class Ledger {
        Ledger(Fence fence) {
            assertThat(fence).isNotNull();
        }
    }

    private final ApplicationContextRunner unreachable = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataRedisAutoConfiguration.class,
                    RedisLockAutoConfiguration.class,
                    LockAutoConfiguration.class,
                    LockHealthContributorAutoConfiguration.class))
            .withPropertyValues("spring.data.redis.host=127.0.0.1", "spring.data.redis.port=1");

    private static ApplicationContextRunner withDatabase(Class<?>... beans) {
        return Locking.application(beans)
                .withConfiguration(AutoConfigurations.of(
                        DataSourceAutoConfiguration.class,
                        DataSourceTransactionManagerAutoConfiguration.class,
                        TransactionAutoConfiguration.class,
                        FencingJdbcAutoConfiguration.class,
                        LockHealthContributorAutoConfiguration.class))
                .withPropertyValues(
                        "spring.datasource.generate-unique-name=true", "lock.fencing.jdbc.initialize-schema=never");
    }

    private static Health health(ApplicationContext context) {
        return context.getBean("lockHealthContributor", HealthIndicator.class).health();
    }

    @Test
    @Tag("timing")
    void unreachableStoreIsUnknownUntilTheFirstLockIsRequested() {
        unreachable.run(context -> {
            Health unused = health(context);
            assertThat(unused.getStatus()).isEqualTo(Status.UNKNOWN);
            assertThat(unused.getDetails()).containsKeys("backend", "error", "reason");

            LockManager locks = context.getBean(LockManager.class);
            assertThat(catchThrowable(() -> locks.tryAcquire(LockRequest.of("a"))))
                    .isInstanceOf(LockBackendException.class);
            assertThat(health(context).getStatus()).isEqualTo(Status.DOWN);
        });
    }

    @Test
    void unreachableStoreIsDownIfItIsConfigured() {
        unreachable
                .withPropertyValues("lock.backend=redis")
                .run(context -> assertThat(health(context).getStatus()).isEqualTo(Status.DOWN));
    }

    @Test
    void missingTableIsLoggedAndMakesHealthDown(CapturedOutput output) {
        for (Class<?> bean : new Class<?>[] {Payments.class, Ledger.class}) {
            withDatabase(bean).run(context -> {
                Health health = health(context);
                assertThat(health.getStatus()).isEqualTo(Status.DOWN);
                assertThat(health.getDetails().get("fence"))
                        .asString()
                        .contains(
                                "There is no table 'lock_fence' for fencing marks in schema 'PUBLIC'. Create it with");
            });
            assertThat(output.getOut().split("fence of a lock will fail: There is no table 'lock_fence'", -1))
                    .as("%s", bean)
                    .hasSize(bean == Payments.class ? 2 : 3);
        }
    }

    @Test
    void existingOrUnusedTableIsNotReported(CapturedOutput output) {
        withDatabase().run(context -> assertThat(health(context).getStatus()).isEqualTo(Status.UP));
        withDatabase(Payments.class)
                .withPropertyValues("lock.fencing.jdbc.initialize-schema=always")
                .run(context -> assertThat(health(context).getStatus()).isEqualTo(Status.UP));
        assertThat(output).doesNotContain("will fail");
    }
}
