package io.distributedlock.redis.quorum;

import io.distributedlock.spi.support.Alarms;
import io.distributedlock.spi.support.LockTrial;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits once, at the start of a client, for nodes that are reachable but have not been observed for long enough to vote
 * (see {@link RunningTime}). Does not wait for nodes that are down.
 */
final class QuorumWarmUp {

    private static final Logger log = LoggerFactory.getLogger(QuorumWarmUp.class);

    private final QuorumNodes nodes;
    private final Alarms alarms;
    private final AtomicBoolean started = new AtomicBoolean();
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    QuorumWarmUp(QuorumNodes nodes, Alarms alarms) {
        this.nodes = nodes;
        this.alarms = alarms;
    }

    CompletableFuture<Void> run() {
        if (!done.isDone() && started.compareAndSet(false, true)) {
            List<CompletableFuture<String>> replies = nodes.ask(LockTrial.SHARED_NAME, "inspect");
            nodes.count(replies)
                    .<Void>thenApply(_ -> null)
                    .exceptionallyCompose(_ -> CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new))
                            .exceptionallyCompose(_ -> awaitVotes()))
                    .whenComplete((_, _) -> end());
        }
        return done.copy();
    }

    private CompletableFuture<Void> awaitVotes() {
        List<Duration> waits = nodes.all().stream()
                .map(QuorumNode::timeUntilVote)
                .flatMap(Optional::stream)
                .toList();
        if (waits.size() <= nodes.all().size() / 2) {
            return CompletableFuture.completedFuture(null);
        }
        Duration longest = Collections.max(waits);
        log.warn(
                "Waiting {}s for the Redis quorum:"
                        + " no instance of this namespace has observed its servers for max-lease-time yet,"
                        + " so they may have restarted and lost locks that are still held. Later starts do not wait."
                        + " A shorter lock.redis.quorum.max-lease-time shortens this wait",
                longest.toSeconds() + 1);
        CompletableFuture<Void> observed = new CompletableFuture<>();
        alarms.set(longest.toNanos(), () -> observed.complete(null));
        // The next request records at each node that it was observed.
        return observed.thenCompose(_ -> nodes.vote(LockTrial.SHARED_NAME, "inspect"))
                .thenApply(_ -> null);
    }

    void end() {
        done.complete(null);
    }
}
