package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.actuate.LocksEndpoint;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;

class SeveralManagersTests {

    static class Service extends Locking.LockProbe {
        @DistributedLock("a")
        public void run() {}
    }

    static class Reports {
        @DistributedLock(name = "a", manager = "reports")
        public void run() {}
    }

    static class Elsewhere {
        @DistributedLock(name = "a", manager = "elsewhere")
        public void run() {}
    }

    @Configuration(proxyBeanMethods = false)
    static class ByName {
        @Bean(defaultCandidate = false)
        LockManager reports() {
            return LockEngine.builder(new InMemoryLockBackend()).build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class TwoOfWhichOneIsSpare {
        @Bean
        LockManager main() {
            return LockEngine.builder(new InMemoryLockBackend()).build();
        }

        @Bean
        @Fallback
        LockManager spare() {
            return LockEngine.builder(new InMemoryLockBackend()).build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Scoped {
        @Bean
        @Scope(proxyMode = ScopedProxyMode.INTERFACES)
        LockManager scoped() {
            return LockEngine.builder(new InMemoryLockBackend()).build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class TwoBackends {
        @Bean
        LockBackend backend() {
            return new InMemoryLockBackend();
        }

        @Bean
        LockBackend other() {
            return new InMemoryLockBackend();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class PrimaryBackend {
        @Bean
        @Primary
        LockBackend third() {
            return new InMemoryLockBackend();
        }
    }

    @Test
    void methodsUseTheManagerThatSpringWouldInject() {
        Locking.application(Service.class, TwoOfWhichOneIsSpare.class).run(context -> {
            assertThat(context).hasNotFailed();
            context.getBean(Service.class).run();
        });
        Locking.application(Service.class, Scoped.class).run(context -> {
            assertThat(context).hasNotFailed();
            context.getBean(Service.class).run();
        });
    }

    @Test
    void managerThatIsNoDefaultCandidateKeepsTheDefaultOne() {
        Locking.application(Service.class, Reports.class, ByName.class)
                .withConfiguration(AutoConfigurations.of(LocksEndpointAutoConfiguration.class))
                .withPropertyValues("management.endpoints.web.exposure.include=locks")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    LockManager reports = context.getBean("reports", LockManager.class);
                    try (var lease = reports.acquire(LockRequest.of("a"))) {
                        assertThat(lease.isHeld()).isTrue();
                        context.getBean(Service.class).run();
                        assertThat(context.getBean(LocksEndpoint.class).leases().lockManagers())
                                .containsOnlyKeys("distributedLockManager", "reports");
                    }
                    context.getBean(Reports.class).run();
                });
    }

    @Test
    void managersCanBeInAParentContext() {
        Locking.application(TwoOfWhichOneIsSpare.class).run(parent -> {
            Locking.application(Service.class).withParent(parent).run(context -> {
                assertThat(context.getBeanFactory().containsLocalBean("distributedLockManager"))
                        .isFalse();
                context.getBean(Service.class).run();
            });
            Locking.application(Elsewhere.class)
                    .withParent(parent)
                    .run(context -> assertThat(context)
                            .getFailure()
                            .rootCause()
                            .hasMessageContaining("there is no LockManager bean named 'elsewhere'"));
        });
    }

    @Test
    void severalBackendsNeedAPrimaryOne() {
        Locking.application(TwoBackends.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("There are several LockBackend beans: [backend, other]"));
        Locking.application(TwoBackends.class, PrimaryBackend.class)
                .run(context -> assertThat(context).hasNotFailed());
    }
}
