package io.distributedlock.etcd;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Moves the keys of waiters and of kept locks, which no renewal moves, to the current {@link EtcdLease}. There can be
 * more than etcd can move within a session, so their former leases stay alive until all have moved.
 */
final class UnrenewedKeys {

    private final EtcdConnection connection;
    private final EtcdLease lease;
    private final OwnKeys own;
    private final KeyMover mover;

    private CompletableFuture<?> pass = CompletableFuture.completedFuture(null);

    /** When the former leases expire. Until then, a late request can attach a key to one, so passes continue. */
    private volatile long expiryNanos = System.nanoTime();

    UnrenewedKeys(EtcdConnection connection, EtcdLease lease, OwnKeys own, KeyMover mover) {
        this.connection = connection;
        this.lease = lease;
        this.own = own;
        this.mover = mover;
    }

    /** Starts a pass over the keys if one is needed and none is running; call it after each keep-alive. */
    synchronized void move() {
        List<Long> ids = lease.idsInUse();
        if (ids.isEmpty() || (ids.size() == 1 && System.nanoTime() - expiryNanos >= 0)) {
            return;
        }
        List<Long> former = ids.subList(0, ids.size() - 1);
        for (long id : former) {
            var _ = connection.sendHedged(client -> client.getLeaseClient().keepAliveOnce(id));
        }
        if (pass.isDone()) {
            pass = mover.moveAll(own.unrenewedFromBefore(ids.get(former.size())))
                    .thenRun(() -> former.forEach(this::letExpire));
        }
    }

    private void letExpire(long id) {
        expiryNanos = System.nanoTime() + lease.time().toNanos();
        lease.stopUsing(id);
    }
}
