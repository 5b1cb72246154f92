package io.distributedlock.aop;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.internal.lease.ThreadLeases;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.springframework.transaction.TransactionExecution;

/**
 * Closes the lost leases of a blocking transaction whose commit was refused for a loss. The rollback skips an unlock in
 * {@code afterCommit}, and the open lease would fail all later transactions of the thread.
 */
final class RefusedCommits {

    private static final Set<TransactionExecution> REFUSED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** The leases that code had open when a transaction began. */
    private static final Map<TransactionExecution, List<? extends Lease>> AROUND =
            Collections.synchronizedMap(new WeakHashMap<>());

    private RefusedCommits() {}

    static void begun(TransactionExecution transaction) {
        ThreadLeases.ofThread().ifPresent(leases -> AROUND.put(transaction, leases.awaitingClose()));
    }

    static void add(TransactionExecution transaction) {
        REFUSED.add(transaction);
    }

    /** Runs the check of a synchronization. Spring does not tell it which transaction is committing. */
    static void addIfLost(Runnable check) {
        try {
            check.run();
        } catch (LockLostException lost) {
            OpenTransactions.innermost().ifPresent(RefusedCommits::add);
            throw lost;
        }
    }

    static void committed(TransactionExecution transaction) {
        AROUND.remove(transaction);
    }

    /** Follows the application's {@code afterCompletion} callbacks, so an {@code unlock()} there reports the loss. */
    static void rolledBack(TransactionExecution transaction) {
        List<? extends Lease> around = AROUND.remove(transaction);
        if (REFUSED.remove(transaction)) {
            ThreadLeases.ofThread().ifPresent(leases -> leases.closeLostSince(around == null ? List.of() : around));
        }
    }
}
