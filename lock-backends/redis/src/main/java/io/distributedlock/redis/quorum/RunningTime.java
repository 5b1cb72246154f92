package io.distributedlock.redis.quorum;

import io.distributedlock.redis.internal.connection.Timing;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisException;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides whether a server has been up long enough to vote. Its {@code uptime_in_seconds} is unreliable: it jumps when
 * the machine's clock is set, which often happens soon after a boot. Any of the following proves the uptime of one run
 * id:
 *
 * <ul>
 *   <li>this instance has observed the run id for long enough, by its monotonic clock
 *   <li>another instance did so, and stored the run id on the server
 *   <li>the server's main thread has used that much CPU time
 * </ul>
 */
final class RunningTime {

    private final Duration needed;
    private final String key;
    private final Timing timing;

    // guarded by this
    private String runId = "";
    private long seenNanos;

    /** @param key the key that stores the run id of a server that may vote */
    RunningTime(Duration needed, String key, Timing timing) {
        this.needed = needed;
        this.key = key;
        this.timing = timing;
    }

    /** Returns how much longer the server must be observed; zero or negative if it may vote. */
    synchronized Duration missing(RedisCommands<String, String> redis, String info) {
        String id = runId(info);
        if (!id.equals(runId)) {
            runId = id;
            seenNanos = timing.nanoTime();
        }
        if (id.equals(redis.get(key))) {
            return Duration.ZERO;
        }
        Duration seen = Duration.ofNanos(timing.nanoTime() - seenNanos);
        Duration cpuTime = cpuTime(info);
        Duration missing = needed.minus(seen.compareTo(cpuTime) < 0 ? cpuTime : seen);
        if (missing.isNegative() || missing.isZero()) {
            storeRunId(redis, id);
        }
        return missing;
    }

    /**
     * Ignores errors: a server that refuses writes may still renew locks. Without the stored id, the next instance must
     * observe the server itself.
     */
    private void storeRunId(RedisCommands<String, String> redis, String id) {
        try {
            redis.set(key, id);
        } catch (RedisCommandExecutionException _) { // refused
            return;
        }
    }

    /** Returns the run id that the server generated at startup. */
    static String runId(String info) {
        return field(info, "run_id")
                .orElseThrow(() -> new RedisException("INFO has no run_id: locks need it to detect a restart"));
    }

    /** Returns the CPU time of the server's main thread, or zero if the server does not report it. */
    static Duration cpuTime(String info) {
        return seconds(info, "used_cpu_user_main_thread").plus(seconds(info, "used_cpu_sys_main_thread"));
    }

    private static Duration seconds(String info, String name) {
        return Duration.ofMillis(
                (long) (1_000 * Double.parseDouble(field(info, name).orElse("0"))));
    }

    private static Optional<String> field(String info, String name) {
        Matcher line =
                Pattern.compile("^" + name + ":([\\w.]+)", Pattern.MULTILINE).matcher(info);
        return line.find() ? Optional.of(line.group(1)) : Optional.empty();
    }
}
