package io.distributedlock.redis.quorum;

import io.distributedlock.internal.Environment;
import io.distributedlock.redis.internal.connection.ScriptExecutor;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** Gives the simulation a real quorum backend with simulated time and connections. */
public final class SimulatedQuorum {

    /** The simulated network of one instance. */
    public interface Network {

        /** @param node counted from 0 */
        ScriptExecutor connect(int node, Consumer<RedisCommands<String, String>> admission);
    }

    private static final long SLOW_POLL_MILLIS = 3_000;

    private SimulatedQuorum() {}

    /**
     * Builds the backend of one instance.
     *
     * @param slowPolls whether waiters poll at intervals of seconds
     * @param wallMicros the instance's wall clock
     */
    public static RedisQuorumLockBackend backend(
            int nodes,
            Duration maxLeaseTime,
            boolean slowPolls,
            Network network,
            ScheduledExecutorService timer,
            Environment environment,
            LongSupplier wallMicros) {
        List<RedisURI> addresses = IntStream.range(0, nodes)
                .mapToObj(node -> RedisURI.create("node-" + node, RedisURI.DEFAULT_REDIS_PORT))
                .toList();
        NodeConnector connector = new NodeConnector() {

            @Override
            public Connection to(RedisURI node, Consumer<RedisCommands<String, String>> admission) {
                return new Connection(network.connect(addresses.indexOf(node), admission), () -> {
                    throw new UnsupportedOperationException("health checks are not simulated");
                });
            }

            @Override
            public void close() {}
        };
        RedisQuorumLockBackend.Builder builder = RedisQuorumLockBackend.builder(addresses)
                .maxLeaseTime(maxLeaseTime)
                .micros(wallMicros);
        if (slowPolls) {
            builder.maxPollMillis(SLOW_POLL_MILLIS);
        }
        return builder.build(timer, environment, _ -> connector);
    }
}
