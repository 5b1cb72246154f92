package io.distributedlock.benchmarks.server;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.OptionalDouble;
import java.util.regex.Pattern;

/**
 * Counts the commands that a Redis server has executed. Includes commands inside scripts, but not the script calls
 * themselves or connection housekeeping.
 */
public final class CommandCounts implements ServerCounts {

    private static final Pattern CALLS = Pattern.compile("cmdstat_([^:]+):calls=(\\d+)");
    private static final Pattern CPU_TIME = Pattern.compile("used_cpu_(?:sys|user):([\\d.]+)");
    private static final Pattern NOT_COUNTED = Pattern.compile(
            "eval(sha)?|evalsha_ro|eval_ro|script\\|?.*|info|ping|hello|client\\|?.*|config\\|?.*|command");

    private final RedisClient client;
    private final RedisCommands<String, String> commands;

    /** Connects to the server at {@code host:port}. */
    public CommandCounts(String address) {
        client = RedisClient.create(RedisURI.create("redis://" + address));
        commands = client.connect().sync();
    }

    @Override
    public long now() {
        return count(commands.info("commandstats"));
    }

    @Override
    public OptionalDouble cpuSeconds() {
        return OptionalDouble.of(CPU_TIME.matcher(commands.info("cpu"))
                .results()
                .mapToDouble(time -> Double.parseDouble(time.group(1)))
                .sum());
    }

    static long count(String statistics) {
        return CALLS.matcher(statistics)
                .results()
                .filter(call -> !NOT_COUNTED.matcher(call.group(1)).matches())
                .mapToLong(call -> Long.parseLong(call.group(2)))
                .sum();
    }

    /** Deletes all keys, so that a slice does not see data left by another. */
    public void flush() {
        commands.flushall();
    }

    @Override
    public void close() {
        client.shutdown(Duration.ZERO, Duration.ofSeconds(2));
    }
}
