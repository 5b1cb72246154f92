package io.distributedlock.aop;

import io.distributedlock.Lease;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Tracks the reactive transactions that are open under or around a lock. Such a transaction lives in the Reactor context, which a
 * plain method like {@code leaveNote} cannot read.
 */
final class OpenReactiveTransactions implements TransactionExecutionListener {

    /** Static like Spring's own transaction state. Keys are weak: a cancelled transaction may not report its end. */
    private static final Map<Object, List<Lease>> OPEN = Collections.synchronizedMap(new WeakHashMap<>());

    private final Map<TransactionExecution, List<Lease>> beginning = Collections.synchronizedMap(new WeakHashMap<>());
    private final Supplier<List<Lease>> current;

    /** @param current the leases of the calling thread */
    OpenReactiveTransactions(Supplier<List<Lease>> current) {
        this.current = current;
    }

    static void opened(Object transaction, List<Lease> leases) {
        OPEN.put(transaction, leases);
    }

    static void completed(Object transaction) {
        OPEN.remove(transaction);
    }

    static boolean involve(Lease lease) {
        synchronized (OPEN) {
            return OPEN.values().stream().flatMap(List::stream).anyMatch(held -> Leases.haveSameGrant(held, lease));
        }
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
            opened(transaction, leases);
        }
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
        completed(transaction);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
        completed(transaction);
    }
}
