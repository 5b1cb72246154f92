package io.distributedlock.autoconfigure;

import io.distributedlock.LockManager;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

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
    InMemoryLockBackend distributedLockBackend(Environment environment) {
        String backend = environment.getProperty("lock.backend", "memory");
        if (!backend.equalsIgnoreCase("memory")) {
            LoggerFactory.getLogger(LockSliceAutoConfiguration.class)
                    .warn(
                            "This test slice ignores lock.backend={}, and keeps locks in memory."
                                    + " To use that store, import its auto-configuration,"
                                    + " as in @ImportAutoConfiguration(RedisLockAutoConfiguration.class)."
                                    + " To hide this warning, set lock.backend=memory in the test",
                            backend);
        }
        return new InMemoryLockBackend();
    }
}
