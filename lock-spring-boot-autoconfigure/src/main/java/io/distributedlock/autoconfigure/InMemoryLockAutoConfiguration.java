package io.distributedlock.autoconfigure;

import io.distributedlock.LockManager;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/** Configures the in-memory backend, for {@code lock.backend=memory} and {@code lock.enabled=false}. */
@AutoConfiguration(before = LockAutoConfiguration.class)
public final class InMemoryLockAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = "lock.enabled", havingValue = "false")
    static class SwitchedOff {

        /** Primary, so that it also replaces a backend of the application. */
        @Bean
        @Primary
        InMemoryLockBackend distributedLockBackend() {
            LoggerFactory.getLogger(InMemoryLockAutoConfiguration.class)
                    .warn("lock.enabled=false: locks live in this JVM only, and do not exclude other instances");
            return new InMemoryLockBackend();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = "lock.enabled", matchIfMissing = true)
    @ConditionalOnProperty(name = "lock.backend", havingValue = "memory")
    static class InMemory {

        @Bean
        @ConditionalOnMissingBean({LockBackend.class, LockManager.class})
        InMemoryLockBackend distributedLockBackend() {
            return new InMemoryLockBackend();
        }
    }
}
