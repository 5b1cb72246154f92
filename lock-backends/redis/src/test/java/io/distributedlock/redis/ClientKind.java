package io.distributedlock.redis;

/** The client that a backend uses: a dedicated one, or an application's, which reconnects and resends commands. */
public enum ClientKind {
    OF_THE_BACKEND,
    OF_THE_APPLICATION;

    public RedisLockBackend backend(Redis redis) {
        return this == OF_THE_BACKEND ? redis.backend() : redis.backendOfApplication();
    }
}
