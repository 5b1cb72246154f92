package io.distributedlock.internal.transaction;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.internal.lease.EngineWiring.Deferrable;
import io.distributedlock.internal.lease.EngineWiring.TakesTurns;
import io.distributedlock.internal.lease.GroupRelease;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leases of one call.
 *
 * @param all the leases in order of acquisition
 */
public record Leases(List<Lease> all) {

    /** Lets others acquire the locks right after the release, because the work failed or never started. */
    public void waiveMinHoldTimes() {
        all.forEach(Lease::waiveMinHoldTime);
    }

    /** Acts on the turns that a nested call has among its siblings. */
    public void forTurns(Consumer<TakesTurns> action) {
        for (Lease lease : all) {
            if (lease instanceof TakesTurns own) {
                action.accept(own);
            }
        }
    }

    /**
     * Releases all leases together, in reverse order.
     *
     * @param transaction defers the release until the active transaction, if any, has completed
     * @param ignoresLoss whether that transaction may commit after a lock was lost
     */
    public void release(@Nullable SurroundingTransaction transaction, boolean ignoresLoss) {
        if (transaction == null || !transaction.defersRelease(all, ignoresLoss)) {
            GroupRelease.release(all);
        }
    }

    /** Releases all leases in reverse order, without blocking. Completes when the store has replied. */
    public CompletableFuture<Void> releaseAsync() {
        return GroupRelease.releaseAsync(all);
    }

    /** Releases the leases of a call whose method never ran. */
    public void releaseUnused() {
        waiveMinHoldTimes();
        releaseAsync();
    }

    /** Whether two leases belong to the same grant. A re-entered lock has several leases. */
    public static boolean haveSameGrant(Lease one, Lease other) {
        return one.name().equals(other.name())
                && one.holder().equals(other.holder())
                && one.fencingToken() == other.fencingToken();
    }

    /** Returns the exception for a lost lease; {@code null} if it is held, or was released by the method itself. */
    public static @Nullable LockLostException lossOf(Lease lease) {
        try {
            lease.ensureHeld();
            return null;
        } catch (LockLostException e) {
            return e;
        } catch (IllegalStateException _) { // released
            return null;
        }
    }

    /** Whether a lease was released, as opposed to held or lost. */
    public static boolean isClosed(Lease lease) {
        return !lease.isHeld() && lossOf(lease) == null;
    }

    /** Asks each store once whether it still has its locks, so that {@link #ensureNotLost} knows. */
    static void confirm(List<Lease> leases) {
        List<Deferrable> left = new ArrayList<>();
        for (Lease lease : leases) {
            if (lease instanceof Deferrable own) {
                left.add(own);
            }
        }
        while (!left.isEmpty()) {
            left = left.getFirst().confirm(left);
        }
    }

    static void ensureNotLost(Lease lease) {
        LockLostException lost = lossOf(lease);
        if (lost != null) {
            throw lost;
        }
    }
}
