package io.distributedlock.aop;

import io.distributedlock.internal.lease.EngineWiring;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Tells a closed lease that the code of its transaction has ended, so that the engine can warn if that took long. It
 * runs before the other callbacks, because a flush in one of them belongs to the commit.
 */
final class TransactionEnd implements TransactionSynchronization {

    private final EngineWiring.Deferrable lease;
    private boolean hasEnded;

    TransactionEnd(EngineWiring.Deferrable lease) {
        this.lease = lease;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        beforeCompletion();
    }

    @Override
    public void beforeCompletion() {
        if (!hasEnded) {
            hasEnded = true;
            lease.transactionEnds();
        }
    }
}
