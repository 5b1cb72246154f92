package io.distributedlock.engine;

import io.distributedlock.LockMode;
import io.distributedlock.LockRequest;
import io.distributedlock.internal.lease.CallOptions;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns when a reentry may have let concurrent work into a lock. */
final class ConcurrentReentry {

    private static final Logger log = LoggerFactory.getLogger(ConcurrentReentry.class);

    /** Bounded, because callers may generate names. */
    private static final int MAX_NAMES = 200;

    /** For each inherited handle, the open handle through which a thread has re-entered it. */
    private final Map<LeaseHandle, Inside> inside = new ConcurrentHashMap<>();

    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    private final WarnedPlaces warnedPlaces = new WarnedPlaces();

    private record Inside(LeaseHandle handle, Thread thread) {}

    /**
     * Warns, once per declared name, when two threads have re-entered the exclusive lease of an asynchronous call at
     * the same time. Context propagation lets every task of such a call re-enter.
     */
    void entered(LeaseHandle inherited, LeaseHandle handle) {
        LockRequest held = inherited.lease().request().asked();
        // An election runs all work of a leader in one call, on any number of threads.
        if (held.mode() != LockMode.EXCLUSIVE
                || inherited.lease().request().info().thread().endsWith(CallOptions.ELECTION.label())) {
            return;
        }
        Thread thread = Thread.currentThread();
        Inside other = inside.putIfAbsent(inherited, new Inside(handle, thread));
        if (other != null
                && !other.thread().equals(thread)
                && warned.size() < MAX_NAMES
                && warned.add(Objects.requireNonNullElse(held.template(), held.name()))) {
            log.warn(
                    "Lock '{}' does not exclude the threads {} and {} from each other:"
                            + " both have re-entered it, because the context of its holder was propagated to them."
                            + " Run these tasks one after another, give them a lock with another name,"
                            + " or start them on an executor that does not propagate the context",
                    held.name(),
                    other.thread().getName(),
                    thread.getName());
        }
    }

    /**
     * Warns, once for each place, about a lease that has moved to another thread, if the thread that acquired it has
     * re-entered it. A nested call looks the same as that thread's next task.
     */
    void closedElsewhere(ActiveLease lease, Thread owner) {
        if (lease.wasReentered() && !lease.request().isReadLock() && warnedPlaces.add(lease)) {
            log.warn(
                    "Lock '{}' may not have excluded concurrent work: the thread {} acquired and re-entered it, and"
                            + " the thread {} closed its lease at {}. If the reentry was a nested call that ended"
                            + " before the other thread began its work, the code is correct. Otherwise it let"
                            + " another task or coroutine in: use acquireAsync, whose lease no call can re-enter,"
                            + " not even a nested one{}",
                    lease.name(),
                    owner.getName(),
                    Thread.currentThread().getName(),
                    CallSites.caller(),
                    CallSites.acquiredAt(lease));
        }
    }

    void left(LeaseHandle inherited, LeaseHandle handle) {
        inside.computeIfPresent(inherited, (same, first) -> first.handle() == handle ? null : first);
    }
}
