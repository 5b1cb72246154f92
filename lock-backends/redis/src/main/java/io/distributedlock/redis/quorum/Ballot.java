package io.distributedlock.redis.quorum;

import static java.util.stream.Collectors.joining;

import io.distributedlock.internal.store.Causes;
import io.distributedlock.spi.support.Alarms;
import io.lettuce.core.RedisException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Counts the nodes' replies to one request until the outcome is known. */
final class Ballot {

    private final int nodes;
    private final int majority;
    private final Duration splitVoteTimeout;
    private final Alarms alarms;
    private final List<String> replies = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final CompletableFuture<Votes> result = new CompletableFuture<>();

    private Ballot(int nodes, Duration splitVoteTimeout, Alarms alarms) {
        this.nodes = nodes;
        this.majority = nodes / 2 + 1;
        this.splitVoteTimeout = splitVoteTimeout;
        this.alarms = alarms;
    }

    /**
     * Completes when a majority of the nodes agrees, or when all have replied. Fails once a majority can no longer
     * reply.
     *
     * @param replies one for each node
     * @param splitVoteTimeout how long to wait for the remaining nodes once a majority has replied without agreeing
     */
    static CompletableFuture<Votes> count(
            List<CompletableFuture<String>> replies, Duration splitVoteTimeout, Alarms alarms) {
        Ballot ballot = new Ballot(replies.size(), splitVoteTimeout, alarms);
        replies.forEach(reply -> reply.whenComplete(ballot::add));
        return ballot.result;
    }

    private void add(@Nullable String reply, @Nullable Throwable failure) {
        Votes votes;
        int failed;
        synchronized (this) {
            if (reply != null) {
                replies.add(reply);
            } else {
                failures.add(
                        Causes.unwrap(failure == null ? new RedisException("A node sent an empty reply") : failure));
            }
            votes = new Votes(majority, List.copyOf(replies));
            failed = failures.size();
        }
        int replied = votes.replies().size();
        if (failed > nodes - majority) {
            result.completeExceptionally(noMajority());
        } else if (votes.agreed().isPresent() || replied + failed == nodes) {
            result.complete(votes);
        } else if (reply != null && replied == majority) {
            Alarms.Alarm end = alarms.set(splitVoteTimeout.toNanos(), () -> result.complete(votes()));
            result.whenComplete((_, _) -> end.cancel());
        }
    }

    private synchronized Votes votes() {
        return new Votes(majority, List.copyOf(replies));
    }

    private synchronized RedisException noMajority() {
        return new RedisException(
                "No quorum: %s of %s Redis nodes are required, %s are unavailable: %s"
                        .formatted(
                                majority,
                                nodes,
                                failures.size(),
                                failures.stream().map(Throwable::getMessage).collect(joining("; "))),
                failures.getFirst());
    }
}
