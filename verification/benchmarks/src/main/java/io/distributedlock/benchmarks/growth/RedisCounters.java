package io.distributedlock.benchmarks.growth;

import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;

/** Script calls, keys and used memory without client buffers, from {@code INFO}. */
final class RedisCounters implements Counters {

    private final RedisCommands<String, String> redis;

    RedisCounters(String address) {
        redis = RedisClient.create("redis://" + address).connect().sync();
    }

    @Override
    public long requests() {
        return Counters.sum(redis.info("commandstats"), "cmdstat_eval\\w*:calls=");
    }

    @Override
    public Contents contents() {
        String memory = redis.info("memory");
        long bytes = Counters.sum(memory, "used_memory:") - Counters.sum(memory, "mem_clients_normal:");
        return new Contents(redis.dbsize(), "keys", bytes);
    }
}
