package io.distributedlock.redis.internal.server;

import io.distributedlock.LockMode;
import io.distributedlock.internal.Durations;
import io.distributedlock.redis.internal.connection.RedisTimeouts;
import io.distributedlock.redis.internal.connection.SharedConnection;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.lettuce.core.RedisException;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Waits for replicas to acknowledge a grant, so that it survives a failover.
 *
 * <p>{@code WAIT} blocks its connection, so it runs on a dedicated one, and grants that arrive meanwhile share the next
 * {@code WAIT}. It only covers writes made on that connection, so a marker is written first. Before that, the grant is
 * read back on the same connection. After a failover the two connections may lead to different servers, and the
 * replicas of one say nothing about the writes of the other.
 */
final class ReplicaAcks implements AutoCloseable {

    private static final long MARKER_MILLIS = 1_000;

    /** Deletes first: a server that has reached its maxmemory refuses SET as the first write. */
    private static final String MARK =
            "redis.call('del', KEYS[1]) return redis.call('set', KEYS[1], '', 'px', ARGV[1])";

    private final SharedConnection connection;
    private final LockKeys keys;
    private final int required;
    private final String description;

    // guarded by this
    private List<Unconfirmed> next = new ArrayList<>();
    private boolean asking;

    /**
     * Creates an instance without sending anything.
     *
     * @param connection a dedicated connection
     * @param required how many replicas must have a grant
     * @param description the server's name in messages
     */
    ReplicaAcks(SharedConnection connection, LockKeys keys, int required, String description) {
        this.connection = connection;
        this.keys = keys;
        this.required = required;
        this.description = description;
    }

    private record Unconfirmed(LockGrant grant, CompletableFuture<LockGrant> confirmation) {

        String name() {
            return grant.claim().name();
        }
    }

    /** The result of one round: whether this server has the grants, and how many replicas do. */
    private record Findings(List<CompletableFuture<Boolean>> held, long replicas) {}

    /** Completes with the grant when enough replicas have it; fails if they do not. */
    CompletableFuture<LockGrant> confirm(LockGrant grant) {
        Unconfirmed mine = new Unconfirmed(grant, new CompletableFuture<>());
        synchronized (this) {
            next.add(mine);
            if (asking) {
                return mine.confirmation;
            }
            asking = true;
        }
        askNext();
        return mine.confirmation;
    }

    private void askNext() {
        List<Unconfirmed> grants;
        synchronized (this) {
            grants = next;
            next = new ArrayList<>();
            asking = !grants.isEmpty();
        }
        if (!grants.isEmpty()) {
            connection.send(redis -> ask(redis, grants)).whenComplete((findings, failure) -> {
                askNext();
                for (int i = 0; i < grants.size(); i++) {
                    complete(grants.get(i), i, findings, failure);
                }
            });
        }
    }

    private CompletionStage<Findings> ask(RedisAsyncCommands<String, String> redis, List<Unconfirmed> grants) {
        // One command per grant: in a Cluster, a command must not span several locks.
        List<CompletableFuture<Boolean>> held =
                grants.stream().map(grant -> isHeld(redis, grant.grant)).toList();
        String marker = keys.marker(grants.getFirst().name());
        CompletionStage<String> marked =
                redis.eval(MARK, ScriptOutputType.STATUS, new String[] {marker}, Long.toString(MARKER_MILLIS));
        CompletionStage<Long> replicas = redis.waitForReplication(required, RedisTimeouts.ONE_OF_SEVERAL.toMillis());
        return marked.thenCombine(replicas, (_, count) -> new Findings(held, count));
    }

    private CompletableFuture<Boolean> isHeld(RedisAsyncCommands<String, String> redis, LockGrant grant) {
        LockClaim claim = grant.claim();
        CompletableFuture<String> lock = redis.get(keys.lock(claim.name())).toCompletableFuture();
        if (claim.mode() == LockMode.EXCLUSIVE) {
            return lock.thenApply(value -> StoredLock.isHeldBy(grant, value, null));
        }
        return lock.thenCombine(
                redis.hget(keys.holders(claim.name()), FieldCodec.encode(claim.holder())),
                (value, entry) -> StoredLock.isHeldBy(grant, value, entry));
    }

    private void complete(Unconfirmed grant, int index, @Nullable Findings findings, @Nullable Throwable failure) {
        if (findings == null) {
            grant.confirmation.completeExceptionally(Objects.requireNonNull(failure));
        } else if (!isTrue(findings.held.get(index))) {
            grant.confirmation.completeExceptionally(
                    new RedisException("%s does not have the grant of lock '%s': it may have replaced another server"
                            .formatted(description, grant.name())));
        } else if (findings.replicas < required) {
            grant.confirmation.completeExceptionally(
                    new RedisException(("%s replicas of %s had the grant of lock '%s' after %s,"
                                    + " but min-replica-acks is %s: restore the replicas, or lower it")
                            .formatted(
                                    findings.replicas,
                                    description,
                                    grant.name(),
                                    Durations.format(RedisTimeouts.ONE_OF_SEVERAL),
                                    required)));
        } else {
            grant.confirmation.complete(grant.grant);
        }
    }

    /** The read was sent before WAIT on the same connection, so its reply has already arrived. */
    private static boolean isTrue(CompletableFuture<Boolean> held) {
        return held.state() == Future.State.SUCCESS && held.resultNow();
    }

    @Override
    public void close() {
        connection.close();
    }
}
