package io.distributedlock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.testserver.MixedVersionTests;
import org.junit.jupiter.api.AfterEach;

class RedisMixedVersionTests extends AbstractRedisTests implements MixedVersionTests {

    @Override
    public Class<?> process() {
        return MixedVersionProcess.class;
    }

    @Override
    public String[] store() {
        return new String[] {redis.uri.toURI().toString(), redis.namespace};
    }

    @AfterEach
    void nothingIsLeft() {
        assertThat(redis.stored.leftovers()).isEmpty();
    }
}
