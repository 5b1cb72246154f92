package io.distributedlock.internal.transaction;

import io.distributedlock.Lease;
import io.distributedlock.internal.lease.EngineWiring;
import io.distributedlock.internal.lease.GroupRelease;
import java.util.List;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Releases leases in the last callback of a transaction, so that all other callbacks still run under the locks. An
 * order value is not enough: the lowest precedence is the default, and Spring runs callbacks of equal order in order of
 * registration. This callback therefore registers itself again after the others, such as listeners of later events.
 */
final class ReleaseAfterCompletion implements TransactionSynchronization {

    private final List<Lease> leases;
    private final boolean ignoresLoss;
    private boolean isReplaced;

    /** @param ignoresLoss whether the transaction may commit after the lock was lost */
    ReleaseAfterCompletion(List<Lease> leases, boolean ignoresLoss) {
        this.leases = leases;
        this.ignoresLoss = ignoresLoss;
    }

    /** Adds the leases that the thread's transaction will release, unless it may commit without them. */
    static void addNeededLeases(List<Lease> needed) {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            for (TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations()) {
                if (callback instanceof ReleaseAfterCompletion release && !release.ignoresLoss && !release.isReplaced) {
                    needed.addAll(release.leases);
                }
            }
        }
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        if (!ignoresLoss) {
            leases.forEach(Leases::ensureNotLost);
        }
    }

    @Override
    public void beforeCompletion() {
        for (Lease lease : leases) {
            if (lease instanceof EngineWiring.Deferrable deferred) {
                deferred.transactionEnds();
            }
        }
        moveToTheEnd();
    }

    @Override
    public void afterCommit() {
        moveToTheEnd();
    }

    private void moveToTheEnd() {
        if (!isReplaced && TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new ReleaseAfterCompletion(leases, ignoresLoss));
            isReplaced = true;
        }
    }

    @Override
    public void afterCompletion(int status) {
        if (!isReplaced) {
            if (status == STATUS_ROLLED_BACK) {
                leases.forEach(Lease::waiveMinHoldTime);
            }
            GroupRelease.release(leases);
        }
    }
}
