package io.distributedlock.redis.internal.server;

import io.distributedlock.internal.store.Causes;
import io.distributedlock.redis.internal.connection.SharedConnection;
import io.distributedlock.spi.BackendStatus;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Measures the round trip to a server, and finds settings that endanger locks. */
public final class RedisHealthCheck {

    private static final String COVERAGE = "cluster-require-full-coverage";

    private final SharedConnection connection;
    private final boolean inCluster;
    private final boolean needsData;

    /** @param inCluster whether the server is a Cluster node */
    RedisHealthCheck(SharedConnection connection, boolean inCluster) {
        this(connection, inCluster, true);
    }

    private RedisHealthCheck(SharedConnection connection, boolean inCluster, boolean needsData) {
        this.connection = connection;
        this.inCluster = inCluster;
        this.needsData = needsData;
    }

    /** Creates a check that ignores persistence settings, for a server whose locks are also on other servers. */
    public static RedisHealthCheck withoutData(SharedConnection connection) {
        return new RedisHealthCheck(connection, false, false);
    }

    public CompletableFuture<BackendStatus> check() {
        CompletableFuture<List<String>> findings = connection.send(redis -> config(redis, "maxmemory*")
                .thenCombine(needsData ? config(redis, "append*") : none(), RedisHealthCheck::both)
                .thenCombine(inCluster ? config(redis, COVERAGE) : none(), RedisHealthCheck::both)
                .thenCompose(config -> withInfo(redis, config))
                .thenApply(this::findings));
        return connection
                .send(RedisHealthCheck::time)
                .thenCombine(
                        findings,
                        (status, found) ->
                                new BackendStatus(status.roundTrip(), status.clockDifference(), null, found));
    }

    private static CompletableFuture<BackendStatus> time(RedisAsyncCommands<String, String> redis) {
        long wallMicros = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
        long sentNanos = System.nanoTime();
        return redis.time()
                .thenApply(time -> {
                    Duration roundTrip = Duration.ofNanos(System.nanoTime() - sentNanos);
                    long serverMicros = Long.parseLong(time.get(0)) * 1_000_000 + Long.parseLong(time.get(1));
                    // Assume that the server read its clock halfway through the round trip.
                    Duration difference = Duration.of(serverMicros - wallMicros, ChronoUnit.MICROS)
                            .minus(roundTrip.dividedBy(2));
                    return new BackendStatus(roundTrip, difference, null, List.of());
                })
                .toCompletableFuture();
    }

    private static CompletableFuture<Map<String, String>> config(
            RedisAsyncCommands<String, String> redis, String parameter) {
        return unlessRefused(redis.configGet(parameter));
    }

    /** Returns an empty map if the user may not run the command. A timeout must not pass for a reply. */
    private static CompletableFuture<Map<String, String>> unlessRefused(CompletionStage<Map<String, String>> reply) {
        return reply.toCompletableFuture()
                .exceptionallyCompose(failure -> Causes.unwrap(failure) instanceof RedisCommandExecutionException
                        ? none()
                        : CompletableFuture.failedFuture(failure));
    }

    /** Managed services have no {@code CONFIG}, but show some of the settings in {@code INFO}. */
    private CompletableFuture<Map<String, String>> withInfo(
            RedisAsyncCommands<String, String> redis, Map<String, String> config) {
        if (unknown(config).isEmpty()) {
            return CompletableFuture.completedFuture(config);
        }
        return info(redis, "memory")
                .thenCombine(needsData ? info(redis, "persistence") : none(), RedisHealthCheck::both)
                .thenApply(info -> both(info, config));
    }

    private static CompletableFuture<Map<String, String>> info(
            RedisAsyncCommands<String, String> redis, String section) {
        return unlessRefused(redis.info(section).thenApply(text -> {
            Map<String, String> settings = new HashMap<>();
            text.lines()
                    .map(line -> line.split(":", 2))
                    .filter(field -> field.length == 2)
                    .forEach(field -> {
                        switch (field[0]) {
                            case "maxmemory" -> settings.put("maxmemory", field[1]);
                            case "maxmemory_policy" -> settings.put("maxmemory-policy", field[1]);
                            case "aof_enabled" -> settings.put("appendonly", field[1].equals("0") ? "no" : "yes");
                            default -> {}
                        }
                    });
            return settings;
        }));
    }

    /** Returns the settings that matter and could not be read. */
    private List<String> unknown(Map<String, String> config) {
        List<String> needed = new ArrayList<>();
        if (!"0".equals(config.get("maxmemory"))) {
            needed.add("maxmemory-policy");
        }
        if (needsData) {
            needed.add("appendonly");
        }
        if (needsData && !"no".equals(config.get("appendonly"))) {
            needed.add("appendfsync");
        }
        if (inCluster) {
            needed.add(COVERAGE);
        }
        needed.removeAll(config.keySet());
        return needed;
    }

    private static CompletableFuture<Map<String, String>> none() {
        return CompletableFuture.completedFuture(Map.of());
    }

    private static Map<String, String> both(Map<String, String> one, Map<String, String> other) {
        Map<String, String> all = new HashMap<>(one);
        all.putAll(other);
        return all;
    }

    private List<String> findings(Map<String, String> config) {
        List<String> findings = new ArrayList<>();
        String policy = config.getOrDefault("maxmemory-policy", "noeviction");
        if (!policy.equals("noeviction") && !"0".equals(config.get("maxmemory"))) {
            findings.add("maxmemory-policy is %s: Redis may evict a lock that is held; set it to noeviction"
                    .formatted(policy));
        }
        if (config.getOrDefault("appendonly", "yes").equals("no")) {
            findings.add("appendonly is no: a Redis that crashes loses everything since its last snapshot,"
                    + " including notes and the job records of stopped instances; set appendonly to yes");
        } else if (config.getOrDefault("appendfsync", "everysec").equals("no")) {
            findings.add("appendfsync is no: a machine that crashes loses the writes of the last 30s;"
                    + " set it to everysec, or to always");
        }
        if (config.getOrDefault(COVERAGE, "no").equals("yes")) {
            findings.add("cluster-require-full-coverage is yes: while one server is down and not replaced,"
                    + " all others refuse renewals, and their locks are lost as well; set it to no");
        }
        List<String> unknown = unknown(config);
        if (!unknown.isEmpty()) {
            findings.add(("these settings are unknown, because the server does not show them to this user:"
                            + " %s; allow CONFIG GET, or compare them with the manual's page 'Redis'")
                    .formatted(String.join(", ", unknown)));
        }
        return findings;
    }
}
