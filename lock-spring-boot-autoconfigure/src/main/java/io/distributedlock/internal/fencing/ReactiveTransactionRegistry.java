package io.distributedlock.internal.fencing;

import io.distributedlock.Lease;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.springframework.transaction.TransactionExecution;

/**
 * The reactive transactions that are open under or around a lock. Such a transaction lives in the Reactor context,
 * which a plain method like {@code leaveNote} or {@code Fence.enter} cannot read.
 */
public final class ReactiveTransactionRegistry {

    /** Static like Spring's own transaction state. Keys are weak: a cancelled transaction may not report its end. */
    private static final Map<Object, List<Lease>> OPEN = Collections.synchronizedMap(new WeakHashMap<>());

    private ReactiveTransactionRegistry() {}

    public static void opened(Object transaction, List<Lease> leases) {
        OPEN.put(transaction, leases);
    }

    public static void completed(Object transaction) {
        OPEN.remove(transaction);
    }

    /** Whether a transaction is open under or around the lease with this holder and fencing token. */
    public static boolean involves(String holder, long token) {
        synchronized (OPEN) {
            // Spring does not report the end of a transaction whose after-commit callback has failed.
            OPEN.keySet().removeIf(key -> key instanceof TransactionExecution execution && execution.isCompleted());
            return OPEN.values().stream()
                    .flatMap(List::stream)
                    .anyMatch(held -> held.holder().equals(holder) && held.fencingToken() == token);
        }
    }
}
