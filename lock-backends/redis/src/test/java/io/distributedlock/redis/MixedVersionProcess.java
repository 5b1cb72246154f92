package io.distributedlock.redis;

import io.distributedlock.testserver.SharingProcess;
import io.lettuce.core.RedisURI;

/** One of the processes of {@link RedisMixedVersionTests}. */
final class MixedVersionProcess {

    private MixedVersionProcess() {}

    /** @param arguments URL of the server, namespace */
    public static void main(String[] arguments) throws Exception {
        SharingProcess.run(RedisLockBackend.builder(RedisURI.create(arguments[0]))
                .namespace(arguments[1])
                .build());
    }
}
