package io.distributedlock.autoconfigure;

import io.distributedlock.LockManager;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Configures the in-memory backend for test slices such as {@code @DataJpaTest}, which must not need a server, whatever
 * {@code lock.backend} says. Only the {@code .imports} files of the slices name it.
 */
@AutoConfiguration(
        before = LockAutoConfiguration.class,
        after = {
            EtcdLockAutoConfiguration.class,
            InMemoryLockAutoConfiguration.class,
            JdbcLockAutoConfiguration.class,
            MongoDbLockAutoConfiguration.class,
            RedisLockAutoConfiguration.class,
            RedisQuorumLockAutoConfiguration.class,
            ZooKeeperLockAutoConfiguration.class
        })
@ConditionalOnMissingBean({LockBackend.class, LockManager.class})
public final class LockSliceAutoConfiguration {

    @Bean
    InMemoryLockBackend distributedLockBackend() {
        return new InMemoryLockBackend();
    }
}
