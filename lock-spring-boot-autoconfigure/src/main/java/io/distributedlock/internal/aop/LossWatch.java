package io.distributedlock.internal.aop;

import io.distributedlock.Lease;
import io.distributedlock.LossReason;
import io.distributedlock.internal.transaction.Leases;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs an action if one of several leases is lost before the watch is closed. Callbacks cannot be removed from
 * {@link Lease#lost()}, so all watches of a lease share one callback, however often the lock is re-entered.
 */
final class LossWatch implements AutoCloseable {

    private static final Map<CompletionStage<LossReason>, Set<LossWatch>> WATCHES =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final Runnable action;
    private final List<Set<LossWatch>> watched = new ArrayList<>();

    private LossWatch(Runnable action) {
        this.action = action;
    }

    /** @param action may run several times, on any thread, and before this method returns */
    static LossWatch of(List<Lease> leases, Runnable action) {
        LossWatch watch = new LossWatch(action);
        for (Lease lease : leases) {
            Set<LossWatch> watches = WATCHES.computeIfAbsent(lease.lost(), LossWatch::listen);
            watch.watched.add(watches);
            watches.add(watch);
            if (Leases.lossOf(lease) != null) {
                action.run(); // the callback may have run before the watch was added
            }
        }
        return watch;
    }

    private static Set<LossWatch> listen(CompletionStage<LossReason> lost) {
        Set<LossWatch> watches = ConcurrentHashMap.newKeySet();
        lost.thenRun(() -> watches.forEach(watch -> watch.action.run()));
        return watches;
    }

    @Override
    public void close() {
        watched.forEach(watches -> watches.remove(this));
    }
}
