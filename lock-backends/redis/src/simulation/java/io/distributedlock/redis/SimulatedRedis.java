package io.distributedlock.redis;

import io.distributedlock.internal.Environment;
import io.distributedlock.redis.internal.server.RedisServers;
import io.distributedlock.redis.internal.server.ServerSettings;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;

/** Gives the simulation a real Redis backend with simulated time and connections. */
public final class SimulatedRedis {

    private SimulatedRedis() {}

    public static RedisLockBackend backend(
            Function<ServerSettings, RedisServers> servers, ScheduledExecutorService timer, Environment environment) {
        return new RedisLockBackend.Builder(servers, "the simulated Redis").build(timer, environment);
    }
}
