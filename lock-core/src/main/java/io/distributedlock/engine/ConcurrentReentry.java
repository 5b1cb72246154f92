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

/**
 * Warns, once per declared name, when two threads have re-entered the exclusive lease of an asynchronous call at the
 * same time. Context propagation lets every task of such a call re-enter, so the lock does not keep these tasks apart.
 */
final class ConcurrentReentry {

    private static final Logger log = LoggerFactory.getLogger(ConcurrentReentry.class);

    /** Bounded, because callers may generate names. */
    private static final int MAX_NAMES = 200;

    /** For each inherited handle, the open handle through which a thread has re-entered it. */
    private final Map<LeaseHandle, Inside> inside = new ConcurrentHashMap<>();

    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    private record Inside(LeaseHandle handle, Thread thread) {}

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

    void left(LeaseHandle inherited, LeaseHandle handle) {
        inside.computeIfPresent(inherited, (same, first) -> first.handle() == handle ? null : first);
    }
}
