package io.distributedlock.internal.transaction;

import io.distributedlock.internal.jpa.FreshReads;
import io.distributedlock.internal.lease.ThreadLeases;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/** Tells {@link FreshReads} when a blocking transaction begins. */
record FreshTransactions(FreshReads reads) implements TransactionExecutionListener {

    @Override
    public void beforeBegin(TransactionExecution transaction) {
        reads.followSessions();
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        if (LockScope.innermost() != null || ThreadLeases.ofThread().isPresent()) {
            reads.bypassSharedCache();
        }
    }
}
