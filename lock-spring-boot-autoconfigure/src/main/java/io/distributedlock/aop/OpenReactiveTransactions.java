package io.distributedlock.aop;

import io.distributedlock.Lease;
import io.distributedlock.internal.fencing.ReactiveTransactionRegistry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/** Reports the reactive transactions that begin under a lock to the {@link ReactiveTransactionRegistry}. */
final class OpenReactiveTransactions implements TransactionExecutionListener {

    private final Map<TransactionExecution, List<Lease>> beginning = Collections.synchronizedMap(new WeakHashMap<>());
    private final Supplier<List<Lease>> current;

    /** @param current the leases of the calling thread */
    OpenReactiveTransactions(Supplier<List<Lease>> current) {
        this.current = current;
    }

    /** The leases are read here, because afterBegin runs on a thread of the database client. */
    @Override
    public void beforeBegin(TransactionExecution transaction) {
        List<Lease> leases = new ArrayList<>(current.get());
        for (LockScope scope = LockScope.innermost(); scope != null; scope = scope.outer()) {
            leases.addAll(scope.leases().all());
        }
        if (!leases.isEmpty()) {
            beginning.put(transaction, leases);
        }
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        List<Lease> leases = beginning.remove(transaction);
        if (leases != null && failure == null) {
            ReactiveTransactionRegistry.opened(transaction, leases);
        }
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
        ReactiveTransactionRegistry.completed(transaction);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
        ReactiveTransactionRegistry.completed(transaction);
    }
}
