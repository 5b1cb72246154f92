package io.distributedlock.aop;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;

/**
 * The transactions that the current thread has begun and not completed. Spring exposes only the active one, but those
 * that are suspended or run their completion callbacks also keep their database connections.
 */
final class OpenTransactions {

    /** Only JDK types and weak references, so that a pooled thread keeps no connection or class loader alive. */
    private static final ThreadLocal<@Nullable List<WeakReference<TransactionExecution>>> BEGUN = new ThreadLocal<>();

    private OpenTransactions() {}

    static void begun(TransactionExecution transaction) {
        List<WeakReference<TransactionExecution>> begun = BEGUN.get();
        if (begun == null) {
            begun = new ArrayList<>();
            BEGUN.set(begun);
        }
        begun.removeIf(earlier -> !isOpen(earlier));
        begun.add(new WeakReference<>(transaction));
    }

    static boolean exist() {
        List<WeakReference<TransactionExecution>> begun = BEGUN.get();
        return begun != null && begun.stream().anyMatch(OpenTransactions::isOpen);
    }

    private static boolean isOpen(WeakReference<TransactionExecution> reference) {
        TransactionExecution transaction = reference.get();
        return transaction != null && !transaction.isCompleted();
    }
}
