package io.distributedlock;

import java.time.Duration;
import java.util.List;

/**
 * The leases of several locks that were acquired together, all or none.
 *
 * @see LockManager#acquireAll
 */
public interface LeaseGroup extends AutoCloseable {

    /** {@return the leases, ordered by name} */
    List<Lease> leases();

    /** {@return whether all leases are still held} */
    default boolean isHeld() {
        return leases().stream().allMatch(Lease::isHeld);
    }

    /**
     * Throws if any of the locks is no longer held.
     *
     * @throws LockLostException if a lease was lost
     */
    default void ensureHeld() {
        leases().forEach(Lease::ensureHeld);
    }

    /**
     * {@linkplain Lease#extend Extends} all leases, if all are still held.
     *
     * @param time how long the locks may be held from now
     * @throws LockLostException if a lease was lost
     */
    default void extend(Duration time) {
        ensureHeld();
        leases().forEach(lease -> lease.extend(time));
    }

    /** Closes all leases together, in reverse order of acquisition. Never throws. */
    @Override
    void close();
}
