package io.distributedlock.redis.internal.connection;

import io.lettuce.core.sentinel.api.StatefulRedisSentinelConnection;
import io.lettuce.core.sentinel.api.async.RedisSentinelAsyncCommands;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A connection to one Sentinel. Used by one thread at a time. */
final class Sentinel {

    /**
     * A Sentinel's view of the primary.
     *
     * @param epoch the configuration epoch, which increases with each failover
     * @param primaries the primary's address; several only if no primary name was given
     */
    record View(long epoch, List<InetSocketAddress> primaries) {}

    /** The backoff after a failure, because Lettuce logs every failed attempt. */
    private static final Duration FAILURE_BACKOFF = Duration.ofSeconds(10);

    private final Supplier<CompletableFuture<StatefulRedisSentinelConnection<String, String>>> connector;
    private final @Nullable String primary;
    private @Nullable CompletableFuture<StatefulRedisSentinelConnection<String, String>> connection;
    private CompletableFuture<View> asked = new CompletableFuture<>();
    private long failedNanos = System.nanoTime() - FAILURE_BACKOFF.toNanos();

    /**
     * Creates an instance without connecting.
     *
     * @param connector opens a connection without blocking
     * @param primary the name of the primary; {@code null} = all that the Sentinel knows
     */
    Sentinel(
            Supplier<CompletableFuture<StatefulRedisSentinelConnection<String, String>>> connector,
            @Nullable String primary) {
        this.connector = connector;
        this.primary = primary;
    }

    /**
     * Completes with {@code null} if there is no reply within a second, and never fails.
     *
     * @param isLast whether no other Sentinel replies, in which case the backoff is ignored
     */
    CompletableFuture<@Nullable View> ask(boolean isLast) {
        CompletableFuture<StatefulRedisSentinelConnection<String, String>> open = connection;
        if (open != null && asked.isCompletedExceptionally()) {
            disconnect();
            failedNanos = System.nanoTime();
            open = null;
        }
        if (open == null) {
            if (!isLast && System.nanoTime() - failedNanos < FAILURE_BACKOFF.toNanos()) {
                return CompletableFuture.completedFuture(null);
            }
            open = connector.get();
            connection = open;
        }
        asked = open.thenCompose(connected ->
                view(connected.async()).orTimeout(RedisTimeouts.ONE_OF_SEVERAL.toMillis(), TimeUnit.MILLISECONDS));
        return asked.<@Nullable View>thenApply(view -> view)
                .exceptionally(_ -> null)
                .completeOnTimeout(null, RedisTimeouts.ONE_OF_SEVERAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Reads the epoch from SENTINEL MASTERS, but not the address: that list shows the old one until the failover has
     * ended, which can take minutes.
     */
    private CompletableFuture<View> view(RedisSentinelAsyncCommands<String, String> sentinel) {
        return sentinel.masters().toCompletableFuture().thenCompose(known -> {
            CompletableFuture<View> view = CompletableFuture.completedFuture(new View(0, List.of()));
            for (Map<String, String> one : known) {
                String name = one.getOrDefault("name", "");
                if (primary == null || primary.equals(name)) {
                    long epoch = Long.parseLong(one.getOrDefault("config-epoch", "0"));
                    view = view.thenCombine(
                            sentinel.getMasterAddrByName(name), (all, address) -> with(all, epoch, address));
                }
            }
            return view;
        });
    }

    private static View with(View all, long epoch, @Nullable Object address) {
        if (!(address instanceof InetSocketAddress found)) {
            return all;
        }
        List<InetSocketAddress> primaries = new ArrayList<>(all.primaries);
        primaries.add(InetSocketAddress.createUnresolved(found.getHostString(), found.getPort()));
        return new View(Math.max(all.epoch, epoch), List.copyOf(primaries));
    }

    void disconnect() {
        if (connection != null) {
            connection.thenAccept(ConnectionProvider::abandon);
            connection = null;
        }
    }
}
