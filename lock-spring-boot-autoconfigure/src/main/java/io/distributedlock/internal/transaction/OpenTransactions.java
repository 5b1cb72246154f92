package io.distributedlock.internal.transaction;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;

/**
 * The transactions that the current thread has begun and not completed. Spring exposes only the active one, but those
 * that are suspended or run their completion callbacks also keep their database connections.
 */
public final class OpenTransactions {

    /** Only JDK types and weak references, so that a pooled thread keeps no connection or class loader alive. */
    private static final ThreadLocal<@Nullable List<WeakReference<TransactionExecution>>> BEGUN = new ThreadLocal<>();

    /** Those of them whose commit has begun. */
    private static final ThreadLocal<@Nullable List<WeakReference<TransactionExecution>>> COMMITTING =
            new ThreadLocal<>();

    private OpenTransactions() {}

    static void begun(TransactionExecution transaction) {
        add(BEGUN, transaction);
    }

    static void committing(TransactionExecution transaction) {
        add(COMMITTING, transaction);
    }

    private static void add(
            ThreadLocal<@Nullable List<WeakReference<TransactionExecution>>> ofThread, TransactionExecution added) {
        List<WeakReference<TransactionExecution>> all = ofThread.get();
        if (all == null) {
            all = new ArrayList<>();
            ofThread.set(all);
        }
        all.removeIf(earlier -> !isOpen(earlier));
        all.add(new WeakReference<>(added));
    }

    /** True in an {@code afterCommit} callback, where Spring still reports the transaction as active. */
    static boolean isInnermostCommitting() {
        TransactionExecution committing = innermost(COMMITTING.get());
        return committing != null && committing.equals(innermost(BEGUN.get()));
    }

    private static @Nullable TransactionExecution innermost(@Nullable List<WeakReference<TransactionExecution>> all) {
        return all == null
                ? null
                : all.stream()
                        .filter(OpenTransactions::isOpen)
                        .reduce((_, inner) -> inner)
                        .map(WeakReference::get)
                        .orElse(null);
    }

    public static boolean exist() {
        return innermost(BEGUN.get()) != null;
    }

    private static boolean isOpen(WeakReference<TransactionExecution> reference) {
        TransactionExecution transaction = reference.get();
        return transaction != null && !transaction.isCompleted();
    }
}
