package io.distributedlock.internal.aop;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.internal.lease.EngineWiring.Deferrable;
import io.distributedlock.internal.lease.EngineWiring.TakesTurns;
import io.distributedlock.internal.lease.GroupRelease;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leases of one call.
 *
 * @param all the leases in order of acquisition
 */
record Leases(List<Lease> all) {

    static Leases acquire(LockManager manager, List<LockRequest> requests) {
        return new Leases(
                requests.size() == 1
                        ? List.of(MockedBeans.requireStubbed(manager.acquire(requests.get(0)), "acquire"))
                        : MockedBeans.requireStubbed(manager.acquireAll(requests), "acquireAll")
                                .leases());
    }

    /** Lets others acquire the locks right after the release, because the work failed or never started. */
    void waiveMinHoldTimes() {
        all.forEach(Lease::waiveMinHoldTime);
    }

    /** Acts on the turns that a nested call has among its siblings. */
    void forTurns(Consumer<TakesTurns> action) {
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
    void release(@Nullable SurroundingTransaction transaction, boolean ignoresLoss) {
        if (transaction == null || !transaction.defersRelease(all, ignoresLoss)) {
            GroupRelease.release(all);
        }
    }

    /** Releases all leases in reverse order, without blocking. Completes when the store has replied. */
    CompletableFuture<Void> releaseAsync() {
        return GroupRelease.releaseAsync(all);
    }

    /** Releases the leases of a call whose method never ran. */
    void releaseUnused() {
        waiveMinHoldTimes();
        releaseAsync();
    }

    /** Whether two leases belong to the same grant. A re-entered lock has several leases. */
    static boolean haveSameGrant(Lease one, Lease other) {
        return one.name().equals(other.name())
                && one.holder().equals(other.holder())
                && one.fencingToken() == other.fencingToken();
    }

    /** Returns the exception for a lost lease; {@code null} if it is held, or was released by the method itself. */
    static @Nullable LockLostException lossOf(Lease lease) {
        try {
            lease.ensureHeld();
            return null;
        } catch (LockLostException e) {
            return e;
        } catch (IllegalStateException released) {
            return null;
        }
    }

    /** Whether a lease was released, as opposed to held or lost. */
    static boolean isClosed(Lease lease) {
        return !lease.isHeld() && lossOf(lease) == null;
    }

    /** Asks each store once whether it still has its locks, so that {@link #ensureNotLost} knows. */
    static void confirm(List<Lease> leases) {
        List<Deferrable> left = leases.stream()
                .filter(Deferrable.class::isInstance)
                .map(Deferrable.class::cast)
                .toList();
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
