package io.distributedlock.redis;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.testserver.RedisServerExtension;
import io.distributedlock.testserver.SilentConnectionTests;
import io.lettuce.core.RedisURI;
import org.junit.jupiter.api.extension.RegisterExtension;

class RedisSilentConnectionTests extends SilentConnectionTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.own();

    @Override
    protected int port() {
        return RedisURI.create(redis.uri()).getPort();
    }

    @Override
    protected LockBackend backend(String address, String namespace) {
        return RedisLockBackend.builder(RedisURI.create("redis://" + address))
                .namespace(namespace)
                .build();
    }
}
