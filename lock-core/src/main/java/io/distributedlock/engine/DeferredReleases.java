package io.distributedlock.engine;

import io.distributedlock.internal.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns when a transaction has gone on for long with a lock that its code had closed. */
final class DeferredReleases {

    private static final Logger log = LoggerFactory.getLogger(DeferredReleases.class);

    private static final Duration LIMIT_IF_WANTED = Duration.ofSeconds(1);

    /** For all other locks, which callers of other instances may want. */
    private static final Duration LIMIT = Duration.ofSeconds(10);

    /** Listing the waiters visits every lock, so a transaction with thousands of locks must not do it for each. */
    private static final Duration WAITERS_VALID_FOR = Duration.ofMillis(100);

    /** The time for which a lease had only deferred handles. A reentry interrupts it. */
    private static final class Kept {
        private final LeaseHandle first;
        private int handles;
        private volatile long updated;
        private volatile boolean isOnlyKept;
        private volatile long nanos;
        private volatile boolean hasRefused;

        /** @param first the handle of the outermost transaction, which ends last */
        Kept(LeaseHandle first) {
            this.first = first;
        }

        long nanosAt(long now) {
            return isOnlyKept ? nanos + now - updated : nanos;
        }
    }

    /** The waiting calls by lock name, at one time. */
    private record Waiting(long time, Map<String, List<ResolvedRequest>> byName) {}

    /** The leases that have a deferred handle, by name. Only readers and permits share a name. */
    private final Map<String, Map<ActiveLease, Kept>> byName = new ConcurrentHashMap<>();

    private final WarnedPlaces warned = new WarnedPlaces();
    private final LocalQueues queues;
    private final EngineClock clock;
    private volatile @Nullable Waiting waiting;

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
        if (deferred > 0 || (!byName.isEmpty() && leasesOf(lease.name()).containsKey(lease))) {
            int open = lease.openHandles();
            long now = open == 0 ? 0 : clock.nanos(); // the lease has ended, so its time does not matter
            byName.compute(lease.name(), (_, known) -> {
                Map<ActiveLease, Kept> leases = known == null ? new ConcurrentHashMap<>(2) : known;
                Kept kept = leases.computeIfAbsent(lease, _ -> new Kept(handle));
                kept.nanos = kept.nanosAt(now);
                kept.updated = now;
                kept.handles += deferred;
                kept.isOnlyKept = kept.handles == open;
                if (kept.handles <= 0 || open == 0) {
                    leases.remove(lease);
                }
                return leases.isEmpty() ? null : leases;
            });
        }
    }

    private Map<ActiveLease, Kept> leasesOf(String name) {
        return byName.getOrDefault(name, Map.of());
    }

    /** Called when a caller has stopped waiting without the lock. */
    void refused(ResolvedRequest request) {
        leasesOf(request.name()).forEach((lease, kept) -> {
            if (kept.isOnlyKept && excludes(lease, request)) {
                kept.hasRefused = true;
            }
        });
    }

    /** Called on the transaction's thread, before its commit or rollback. */
    void warnIfKeptLong(LeaseHandle handle) {
        ActiveLease lease = handle.lease();
        Kept kept = leasesOf(lease.name()).get(lease);
        long nanos = kept == null || kept.first != handle ? 0 : kept.nanosAt(clock.nanos());
        if (kept == null || nanos < LIMIT_IF_WANTED.toNanos()) {
            return;
        }
        boolean isWanted =
                kept.hasRefused || waitersFor(lease.name()).stream().anyMatch(request -> excludes(lease, request));
        if ((isWanted || nanos >= LIMIT.toNanos()) && warned.add(lease)) {
            log.warn(
                    "Lock '{}' stayed held for {} after unlock() or close(){}, because the transaction at {} went on."
                            + " If the lock protects that transaction's writes, shorten the transaction."
                            + " If not, use acquire, and call release() on the Lease. For a Lock, also of a LockRegistry,"
                            + " get that Lease with LockManager.current(name) right after locking,"
                            + " and replace unlock() with its release(){}",
                    lease.name(),
                    Durations.approximately(Duration.ofNanos(nanos)),
                    isWanted ? " while another call wanted it" : "",
                    CallSites.caller(),
                    CallSites.acquiredAt(lease));
        }
    }

    private List<ResolvedRequest> waitersFor(String name) {
        Waiting known = waiting;
        if (known == null || clock.nanos() - known.time() > WAITERS_VALID_FOR.toNanos()) {
            Map<String, List<ResolvedRequest>> all = queues.waiters().stream()
                    .map(Waiter::request)
                    .collect(Collectors.groupingBy(ResolvedRequest::name));
            known = new Waiting(clock.nanos(), all);
            waiting = known;
        }
        return known.byName().getOrDefault(name, List.of());
    }

    private static boolean excludes(ActiveLease lease, ResolvedRequest request) {
        return !(lease.request().isReadLock() && request.isReadLock());
    }
}
