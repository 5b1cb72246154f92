package io.distributedlock.autoconfigure;

import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/**
 * The address of Redis, for instance in a test that starts a server. Applies only if {@code lock.redis.url} is not set
 * and the application has no Redis client.
 */
public interface RedisConnectionDetails extends ConnectionDetails {

    /**
     * Returns the address.
     *
     * @return a URL in the format of {@code lock.redis.url}, such as {@code redis://host:6379}
     */
    String url();
}
