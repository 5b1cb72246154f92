package io.distributedlock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.options.LeaseOption;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes orphaned keys: those attached to this instance's etcd lease that no claim needs any more. A request whose
 * reply was lost may leave such a key, which would block its lock for as long as this instance lives.
 */
final class StrayKeys {

    /** A request reaches etcd within this time, or not at all. */
    private static final long MAX_REQUEST_DELAY_NANOS = Duration.ofMinutes(1).toNanos();

    /** The batch size. The next search finds the remaining keys. */
    private static final int BATCH_SIZE = 100;

    private final EtcdConnection connection;
    private final LockKeys locks;
    private final OwnKeys own;
    private final ClaimTransactions claims;

    StrayKeys(EtcdConnection connection, LockKeys locks, OwnKeys own, ClaimTransactions claims) {
        this.connection = connection;
        this.locks = locks;
        this.own = own;
        this.claims = claims;
    }

    /**
     * Finds and deletes orphaned keys; call it every few seconds. Does nothing unless a request has failed recently.
     */
    void search(long lease) {
        if (!connection.hasFailedWithin(MAX_REQUEST_DELAY_NANOS)) {
            return;
        }
        deleteLeaving();
        LeaseOption withKeys = LeaseOption.builder().withAttachedKeys().build();
        connection
                .send(client -> client.getLeaseClient().timeToLive(lease, withKeys))
                .thenCompose(found -> claims.find(found.getKeys().stream()
                        .map(key -> key.toString(UTF_8))
                        // The application's client may prefix all keys with a namespace.
                        .filter(key -> key.contains(locks.prefix()))
                        .map(key -> key.substring(key.indexOf(locks.prefix())))
                        .filter(key -> !own.contains(key))
                        .limit(BATCH_SIZE)
                        .toList()))
                .thenAccept(strays -> strays.values().forEach(claims::delete));
    }

    /** Deletes in batches, and stops at a failure: the client keeps requests in memory while etcd is frozen. */
    private void deleteLeaving() {
        CompletableFuture<?>[] batch =
                own.leaving().stream().limit(BATCH_SIZE).map(claims::delete).toArray(CompletableFuture[]::new);
        if (batch.length == BATCH_SIZE) {
            CompletableFuture.allOf(batch).thenRun(this::deleteLeaving);
        }
    }
}
