package io.distributedlock.redis;

import io.distributedlock.internal.Environment;
import io.distributedlock.redis.internal.server.RedisServers;
import java.util.concurrent.ScheduledExecutorService;

/** Gives the simulation a real Redis backend with simulated time and connections. */
public final class SimulatedRedis {

    private SimulatedRedis() {}

    public static RedisLockBackend backend(
            RedisServers servers, ScheduledExecutorService timer, Environment environment) {
        return new RedisLockBackend.Builder(settings -> servers, "the simulated Redis").build(timer, environment);
    }
}
