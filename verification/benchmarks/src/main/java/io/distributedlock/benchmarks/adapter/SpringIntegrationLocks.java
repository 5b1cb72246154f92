package io.distributedlock.benchmarks.adapter;

import java.time.Duration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.integration.redis.util.RedisLockRegistry.RedisLockType;

/** The lock registry of Spring Integration over Lettuce, with its defaults. */
final class SpringIntegrationLocks implements LockClient {

    private final LettuceConnectionFactory connections;
    private final RedisLockRegistry registry;

    SpringIntegrationLocks(String address, RedisLockType type) {
        connections = LettuceConnections.to(address);
        registry = new RedisLockRegistry(connections, "integration-" + type, Duration.ofSeconds(15));
        registry.setRedisLockType(type);
    }

    @Override
    public Mutex mutex(String name) {
        return Mutex.of(registry.obtain(name));
    }

    @Override
    public void close() {
        registry.destroy();
        connections.destroy();
    }
}
