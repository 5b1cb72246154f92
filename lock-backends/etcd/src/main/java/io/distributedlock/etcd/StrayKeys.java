package io.distributedlock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.options.LeaseOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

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

    /** The keys that are reserved until etcd confirms that they are gone. */
    private final Set<String> suspects = ConcurrentHashMap.newKeySet();

    /** Searches run one at a time, because one must not free a key that another is still reading. */
    private final AtomicBoolean searching = new AtomicBoolean();

    StrayKeys(EtcdConnection connection, LockKeys locks, OwnKeys own, ClaimTransactions claims) {
        this.connection = connection;
        this.locks = locks;
        this.own = own;
        this.claims = claims;
    }

    /**
     * Finds and deletes orphaned keys; call it every few seconds. Does nothing unless a request has failed recently.
     *
     * @return completes normally when the search has ended. The next search repeats what has failed
     */
    CompletableFuture<?> search(long lease) {
        if (suspects.isEmpty() && !connection.hasFailedWithin(MAX_REQUEST_DELAY_NANOS)) {
            return CompletableFuture.completedFuture(null);
        }
        deleteLeaving();
        if (!searching.compareAndSet(false, true)) {
            return CompletableFuture.completedFuture(null);
        }
        LeaseOption withKeys = LeaseOption.builder().withAttachedKeys().build();
        return connection
                .send(client -> client.getLeaseClient().timeToLive(lease, withKeys))
                .thenAccept(attached -> attached.getKeys().forEach(key -> suspect(key.toString(UTF_8))))
                .thenCompose(_ -> claims.find(List.copyOf(suspects)))
                .thenCompose(this::deleteSuspects)
                .handle((_, _) -> searching.getAndSet(false));
    }

    private void suspect(String attached) {
        // The application's client may prefix all keys with a namespace.
        int start = attached.indexOf(locks.prefix());
        if (start >= 0 && suspects.size() < BATCH_SIZE && own.reserve(attached.substring(start))) {
            suspects.add(attached.substring(start));
        }
    }

    /** @param orphans the suspects that exist in etcd, by key */
    private CompletableFuture<?> deleteSuspects(Map<String, ClaimKey> orphans) {
        List.copyOf(suspects).stream().filter(key -> !orphans.containsKey(key)).forEach(this::free);
        return CompletableFuture.allOf(orphans.values().stream()
                .map(orphan -> claims.delete(orphan).thenRun(() -> free(orphan.key())))
                .toArray(CompletableFuture[]::new));
    }

    private void free(String key) {
        suspects.remove(key);
        own.free(key);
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
