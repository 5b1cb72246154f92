package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.autoconfigure.InMemoryLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.autoconfigure.ZooKeeperLockAutoConfiguration;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.queue.QueueBackend.Stored;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

class MapLockApplicationTests {

    private static final ConcurrentMap<String, Stored> SHARED_MAP = new ConcurrentHashMap<>();

    @Configuration(proxyBeanMethods = false)
    static class Locks {

        @Bean
        LockBackend lockBackend(@Value("${spring.application.name}") String application) {
            return new MapLockBackend(SHARED_MAP, application);
        }
    }

    private final ApplicationContextRunner shop = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    InMemoryLockAutoConfiguration.class,
                    RedisLockAutoConfiguration.class,
                    ZooKeeperLockAutoConfiguration.class,
                    LockAutoConfiguration.class))
            .withPropertyValues("spring.application.name=shop")
            .withUserConfiguration(Locks.class);

    @Test
    void instancesExcludeEachOther() {
        shop.run(one -> shop.run(two -> {
            assertThat(one).getBean(LockBackend.class).isInstanceOf(MapLockBackend.class);
            LockManager locks = two.getBean(LockManager.class);
            try (Lease lease = Locking.anotherHolderOf("order:7", one.getBean(LockManager.class))) {
                assertThat(Locking.isFree("order:7", locks)).isFalse();
                assertThat(lease.isHeld()).isTrue();
            }
        }));
        assertThat(SHARED_MAP).containsKey("shop:order:7");
    }
}
