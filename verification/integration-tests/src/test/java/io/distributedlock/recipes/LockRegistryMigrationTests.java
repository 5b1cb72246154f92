package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockManager;
import io.distributedlock.adapter.LockManagerProvider;
import io.distributedlock.adapter.LockManagerRegistry;
import io.distributedlock.autoconfigure.InMemoryLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;

/** Applications that keep another library's interfaces. */
@Tag("integrations")
class LockRegistryMigrationTests {

    @Configuration(proxyBeanMethods = false)
    @EnableSchedulerLock(defaultLockAtMostFor = "2h", proxyTargetClass = true)
    static class Adapters {

        @Bean
        LockRegistry<Lock> lockRegistry(LockManager locks) {
            return new LockManagerRegistry(locks);
        }

        @Bean
        LockProvider lockProvider(LockManager locks) {
            return new LockManagerProvider(locks);
        }
    }

    static class Jobs {

        private final AtomicInteger runs = new AtomicInteger();

        @SchedulerLock(name = "invoices", lockAtLeastFor = "1m")
        public void sendInvoices() {
            runs.incrementAndGet();
        }

        public int runs() {
            return runs.get();
        }
    }

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    AopAutoConfiguration.class, InMemoryLockAutoConfiguration.class, LockAutoConfiguration.class))
            .withPropertyValues("lock.backend=memory");

    @Test
    void jobsKeepTheirAnnotations() {
        application.withUserConfiguration(Adapters.class).withBean(Jobs.class).run(context -> {
            Jobs jobs = context.getBean(Jobs.class);
            jobs.sendInvoices();
            jobs.sendInvoices();
            assertThat(jobs.runs()).isEqualTo(1);
        });
    }

    @Test
    void registryUsesTheLocksOfTheManager() {
        application.withUserConfiguration(Adapters.class).run(context -> {
            LockRegistry<?> registry = context.getBean(LockRegistry.class);
            LockManager locks = context.getBean(LockManager.class);

            assertThat(registry.executeLocked("order:7", () -> locks.current("order:7")))
                    .isPresent();
        });
    }
}
