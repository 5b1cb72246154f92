package io.distributedlock.sample.lab;

import io.distributedlock.sample.lab.instance.LabInstance;
import io.distributedlock.sample.lab.instance.LockKind;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings that visitors choose, and related state that the page needs.
 *
 * @param store the selected store
 * @param epoch counts the choices of a store. Tokens are comparable only within one epoch
 * @param stores the available stores, named as in {@code lock.backend}
 * @param fence whether the resource rejects stale tokens
 * @param storeReplies whether the store passes its health check
 * @param planned the action to apply to the next holder, if any
 */
record LabSettings(
        LockKind kind,
        String store,
        int epoch,
        List<String> stores,
        boolean fence,
        boolean storeReplies,
        @Nullable Action planned) {

    /** A visitor's change to the settings; {@code null} leaves a value unchanged. */
    record Change(
            @Nullable LockKind kind,
            @Nullable String store,
            @Nullable Boolean fence) {}

    static LabSettings first(List<String> stores) {
        return first(stores, 0);
    }

    private static LabSettings first(List<String> stores, int epoch) {
        return new LabSettings(LockKind.EXCLUSIVE, stores.getFirst(), epoch, stores, true, true, null);
    }

    /** Returns the first settings, in a new epoch. */
    LabSettings startedOver() {
        return first(stores, epoch + 1);
    }

    LabSettings with(Change change) {
        return new LabSettings(
                change.kind() == null ? kind : change.kind(),
                change.store() == null ? store : change.store(),
                isSame(change.store()) ? epoch : epoch + 1,
                stores,
                change.fence() == null ? fence : change.fence(),
                storeReplies || !isSame(change.store()),
                planned);
    }

    private boolean isSame(@Nullable String other) {
        return other == null || other.equals(store);
    }

    LabSettings withReplies(boolean replies) {
        return new LabSettings(kind, store, epoch, stores, fence, replies, planned);
    }

    LabSettings planning(@Nullable Action action) {
        return new LabSettings(kind, store, epoch, stores, fence, storeReplies, action);
    }

    Map<String, Object> toMap() {
        return Map.of(
                "kind", kind,
                "permits", LockKind.PERMITS,
                "store", store,
                "epoch", epoch,
                "stores", stores,
                "storeReplies", storeReplies,
                "fence", fence,
                "planned", planned == null ? "" : planned.toString(),
                "lease", LabInstance.LEASE_TIME.toMillis(),
                "canStall", InstanceProcess.CAN_BE_PAUSED);
    }
}
