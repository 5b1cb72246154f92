package io.distributedlock.zookeeper;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.distributedlock.spi.support.Alarms;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Queues requests in order while there is no connection. Curator does that too, but it keeps every request until the
 * connection returns, even those that failed long ago, and then searches them linearly: with 20,000 claims, a
 * one-minute outage costs 750 MB and another half a minute.
 */
final class Gate {

    /** The timeout for the first connection, which can take six seconds in a new JVM on a busy CPU. */
    static final Duration FIRST_CONNECTION = Duration.ofSeconds(10);

    private static final long POLL_INTERVAL_NANOS = MILLISECONDS.toNanos(20);

    private record Waiting(CompletableFuture<@Nullable Void> passage, long untilNanos) {}

    private final Connection connection;
    private final Alarms alarms;
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean pollScheduled = new AtomicBoolean();
    private volatile long firstUntilNanos;

    Gate(Connection connection, Alarms alarms) {
        this.connection = connection;
        this.alarms = alarms;
    }

    /** Completes when there is a connection, or fails after the connection timeout. */
    CompletableFuture<@Nullable Void> pass() {
        if (waiting.isEmpty() && connection.isConnected()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<@Nullable Void> passage = new CompletableFuture<>();
        waiting.add(new Waiting(passage, deadline()));
        schedulePoll();
        return passage;
    }

    /** Whether the first connection attempt is in progress and has not timed out. */
    boolean isOpening() {
        return !connection.wasConnected() && firstUntilNanos - System.nanoTime() > 0;
    }

    private long deadline() {
        long now = System.nanoTime();
        if (firstUntilNanos == 0) {
            firstUntilNanos = now + FIRST_CONNECTION.toNanos();
        }
        long usual = now + connection.connectionTimeout().toNanos();
        return isOpening() && firstUntilNanos - usual > 0 ? firstUntilNanos : usual;
    }

    private void schedulePoll() {
        if (!pollScheduled.getAndSet(true)) {
            alarms.set(POLL_INTERVAL_NANOS, this::letPass);
        }
    }

    /**
     * Runs on the timer thread. A request leaves the queue only after it was sent, so later requests cannot overtake
     * it.
     */
    private void letPass() {
        pollScheduled.set(false);
        for (Waiting next = waiting.peek(); next != null; next = waiting.peek()) {
            if (connection.isConnected()) {
                next.passage.complete(null);
            } else if (next.untilNanos - System.nanoTime() <= 0) {
                next.passage.completeExceptionally(connection.silence());
            } else {
                schedulePoll();
                return;
            }
            waiting.remove();
        }
    }
}
