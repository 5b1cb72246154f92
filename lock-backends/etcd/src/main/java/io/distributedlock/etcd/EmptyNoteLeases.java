package io.distributedlock.etcd;

import io.distributedlock.internal.store.StoredNote;
import io.etcd.jetcd.lease.LeaseGrantResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** The etcd leases that expire the keys of notes without text. Many keys share a lease, and none is ever renewed. */
final class EmptyNoteLeases {

    private static final Duration SHARED_FOR = Duration.ofMinutes(10);

    /** etcd deletes the keys of a lease in one step, during which other requests wait. */
    private static final int MAX_KEYS = 500;

    private final EtcdConnection connection;
    private @Nullable CompletableFuture<Long> current;
    private long requestedNanos;
    private int keys;

    EmptyNoteLeases(EtcdConnection connection) {
        this.connection = connection;
    }

    /** Returns a lease for one more key, which lasts for at least {@link StoredNote#KEPT_WITHOUT_TEXT}. */
    synchronized CompletableFuture<Long> next() {
        long now = System.nanoTime();
        CompletableFuture<Long> lease = current;
        if (lease == null
                || lease.isCompletedExceptionally()
                || keys == MAX_KEYS
                || now - requestedNanos > SHARED_FOR.toNanos()) {
            long seconds = StoredNote.KEPT_WITHOUT_TEXT.plus(SHARED_FOR).toSeconds();
            lease = connection
                    .send(client -> client.getLeaseClient().grant(seconds))
                    .thenApply(LeaseGrantResponse::getID);
            current = lease;
            requestedNanos = now;
            keys = 0;
        }
        keys++;
        return lease;
    }

    /** Stops using a lease that etcd no longer has. */
    synchronized void forget(long id) {
        CompletableFuture<Long> lease = current;
        if (lease != null && lease.state() == Future.State.SUCCESS && lease.resultNow() == id) {
            current = null;
        }
    }
}
