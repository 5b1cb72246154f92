package io.distributedlock.test;

import io.distributedlock.autoconfigure.RedisConnectionDetails;
import java.util.List;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import org.testcontainers.containers.Container;

/**
 * Provides the address of a Redis container with {@code @ServiceConnection}, for applications without their own Redis
 * client.
 */
final class RedisContainerConnectionDetailsFactory
        extends ContainerConnectionDetailsFactory<Container<?>, RedisConnectionDetails> {

    private static final int PORT = 6379;

    RedisContainerConnectionDetailsFactory() {
        super(List.of("redis", "bitnami/redis", "redis/redis-stack", "redis/redis-stack-server", "valkey/valkey"));
    }

    @Override
    protected RedisConnectionDetails getContainerConnectionDetails(ContainerConnectionSource<Container<?>> source) {
        return new Details(source);
    }

    private static final class Details extends ContainerConnectionDetails<Container<?>>
            implements RedisConnectionDetails {

        Details(ContainerConnectionSource<Container<?>> source) {
            super(source);
        }

        @Override
        public String url() {
            return "redis://" + getContainer().getHost() + ":" + getContainer().getMappedPort(PORT);
        }
    }
}
