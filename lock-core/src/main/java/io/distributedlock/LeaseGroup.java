package io.distributedlock;

import java.time.Duration;
import java.util.List;

/** Several locks taken together: all or none. */
public interface LeaseGroup extends AutoCloseable {

    /** {@return the leases, ordered by name} */
    List<Lease> leases();

    /** {@return whether all of them are still held} */
    default boolean isHeld() {
        return leases().stream().allMatch(Lease::isHeld);
    }

    /**
     * Throws if one of them is over.
     *
     * @throws LockLostException if a lease was lost
     */
    default void ensureHeld() {
        leases().forEach(Lease::ensureHeld);
    }

    /**
     * {@linkplain Lease#extend Extends} all leases, if all are still held.
     *
     * @param time from now on
     * @throws LockLostException if a lease was lost
     */
    default void extend(Duration time) {
        ensureHeld();
        leases().forEach(lease -> lease.extend(time));
    }

    /** Closes all leases together, the last taken first. Never throws. */
    @Override
    void close();
}
