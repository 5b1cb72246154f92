package io.distributedlock.engine;

import io.distributedlock.internal.Durations;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns when a transaction has gone on for long with a lock that its code had closed. */
final class DeferredReleases {

    private static final Logger log = LoggerFactory.getLogger(DeferredReleases.class);

    private static final Duration LIMIT_IF_WANTED = Duration.ofSeconds(1);

    /** For all other locks, which callers of other instances may want. */
    private static final Duration LIMIT = Duration.ofSeconds(10);

    /** The time for which a lease had only deferred handles. A reentry interrupts it. */
    private static final class Kept {
        private final LeaseHandle first;
        private int handles;
        private long updated;
        private volatile boolean isOnlyKept;
        private volatile long nanos;
        private volatile boolean hasRefused;

        /** @param first the handle of the outermost transaction, which ends last */
        Kept(LeaseHandle first) {
            this.first = first;
        }
    }

    /** The leases that have a deferred handle. */
    private final Map<ActiveLease, Kept> leases = new ConcurrentHashMap<>();

    private final WarnedPlaces warned = new WarnedPlaces();
    private final LocalQueues queues;
    private final EngineClock clock;

    DeferredReleases(LocalQueues queues, EngineClock clock) {
        this.queues = queues;
        this.clock = clock;
    }

    /**
     * Called after a handle was opened, deferred or released.
     *
     * @param deferred the change in the number of deferred handles
     */
    void update(LeaseHandle handle, int deferred) {
        ActiveLease lease = handle.lease();
        if (deferred > 0 || (!leases.isEmpty() && leases.containsKey(lease))) {
            long now = clock.nanos();
            int open = lease.openHandles();
            leases.compute(lease, (same, known) -> {
                Kept kept = known == null ? new Kept(handle) : known;
                kept.nanos = kept.isOnlyKept ? kept.nanos + now - kept.updated : kept.nanos;
                kept.updated = now;
                kept.handles += deferred;
                kept.isOnlyKept = kept.handles == open;
                return kept.handles > 0 && open > 0 ? kept : null;
            });
        }
    }

    /** Called when a caller has stopped waiting without the lock. */
    void refused(ResolvedRequest request) {
        leases.forEach((lease, kept) -> {
            if (kept.isOnlyKept && excludes(lease, request)) {
                kept.hasRefused = true;
            }
        });
    }

    /** Called on the transaction's thread, before its commit or rollback. */
    void warnIfKeptLong(LeaseHandle handle) {
        update(handle, 0);
        ActiveLease lease = handle.lease();
        Kept kept = leases.get(lease);
        if (kept == null || kept.first != handle || kept.nanos < LIMIT_IF_WANTED.toNanos()) {
            return;
        }
        boolean isWanted = kept.hasRefused
                || queues.waitersFor(lease.name()).anyMatch(waiter -> excludes(lease, waiter.request()));
        if ((isWanted || kept.nanos >= LIMIT.toNanos()) && warned.add(lease)) {
            log.warn(
                    "Lock '{}' stayed held for {} after unlock() or close(){}, because the transaction at {} went on."
                            + " If the lock protects that transaction's writes, shorten the transaction."
                            + " If not, call release() on its Lease instead. For a Lock, also one of a LockRegistry,"
                            + " get that Lease with LockManager.current(name) right after locking{}",
                    lease.name(),
                    Durations.approximately(Duration.ofNanos(kept.nanos)),
                    isWanted ? " while another call wanted it" : "",
                    CallSites.caller(),
                    CallSites.acquiredAt(lease));
        }
    }

    private static boolean excludes(ActiveLease lease, ResolvedRequest request) {
        return lease.name().equals(request.name()) && !(lease.request().isReadLock() && request.isReadLock());
    }
}
