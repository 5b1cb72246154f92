package io.distributedlock.internal.transaction;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.internal.fencing.ReactiveTransactionRegistry;
import io.distributedlock.internal.jpa.AfterFlush;
import io.distributedlock.internal.lease.EngineWiring;
import io.distributedlock.internal.lease.ThreadLeases;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.transaction.ReactiveTransaction;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Rolls a transaction back if a lock is lost before it commits, because another holder may have changed the data that
 * it read. That applies to the locks that were held when it began, and to those that code still holds at the commit.
 * Before a blocking transaction commits its writes, the store confirms them (ADR 0052).
 * {@link CommitCheckPostProcessor} adds this listener to all transaction managers.
 */
public final class CommitCheck implements TransactionExecutionListener {

    private static final boolean HAS_JDBC = ClassUtils.isPresent(
            "org.springframework.jdbc.datasource.JdbcTransactionObjectSupport", CommitCheck.class.getClassLoader());

    private static final Logger log = LoggerFactory.getLogger(CommitCheck.class);

    private final ObjectProvider<LockManager> managers;

    /** The keys are weak, because a manager may not report every completion. */
    private final Map<TransactionExecution, WatchedTransaction> open = Collections.synchronizedMap(new WeakHashMap<>());

    public CommitCheck(ObjectProvider<LockManager> managers) {
        this.managers = managers;
    }

    /** Whether the transaction of the running method began after the calling thread acquired this lease. */
    public boolean hasTransactionBegunUnder(Lease lease) {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.getSynchronizations().stream()
                        .anyMatch(synchronization -> synchronization instanceof Begun begun
                                && !begun.isSavepoint()
                                && begun.watched().needs(lease)
                                && isOfRunningMethod(begun.transaction()));
    }

    /** With several transaction managers, the thread has the synchronizations of all in one list. */
    private static boolean isOfRunningMethod(TransactionExecution transaction) {
        return !HAS_JDBC || JdbcConnections.areSame(transaction, TransactionAspectSupport.currentTransactionStatus());
    }

    /** Handles reactive transactions, whose afterBegin runs on a database client thread without the call's locks. */
    @Override
    public void beforeBegin(TransactionExecution transaction) {
        if (transaction instanceof ReactiveTransaction) {
            watch(transaction);
        }
    }

    /** Must not throw: the transaction has begun, and would stay open. */
    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        if (failure != null) {
            open.remove(transaction);
        } else if (transaction instanceof ReactiveTransaction) {
            WatchedTransaction watched = open.get(transaction);
            if (watched != null && !watched.held.isEmpty()) {
                ReactiveTransactionRegistry.opened(transaction, watched.held);
            }
        } else {
            afterBlockingBegin(transaction);
        }
    }

    private void afterBlockingBegin(TransactionExecution transaction) {
        // Kafka's transactions are not synchronized, and have no database connection to warn about.
        if (TransactionSynchronizationManager.isActualTransactionActive()) {
            OpenTransactions.begun(transaction);
        }
        WatchedTransaction watched = watch(transaction);
        if (!watched.needed.isEmpty() && TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new Begun(transaction, watched));
        }
        AfterFlush.beforeJtaClosesSessions(transaction, () -> checkAgainAfterFlush(transaction, watched));
    }

    private WatchedTransaction watch(TransactionExecution transaction) {
        LockScope scope = LockScope.innermost();
        // Saves a transaction without locks the lookup of the managers.
        boolean hasNoLock = scope == null && ThreadLeases.ofThread().isEmpty();
        WatchedTransaction watched = new WatchedTransaction(scope, hasNoLock ? List.of() : currentLeases());
        open.put(transaction, watched);
        return watched;
    }

    /** Spring's last callback in which an exception still causes a rollback. */
    @Override
    public void beforeCommit(TransactionExecution transaction) {
        // This listener may have been added since the transaction began.
        WatchedTransaction watched = open.computeIfAbsent(transaction, _ -> new WatchedTransaction(null, List.of()));
        try {
            boolean isBlocking = !(transaction instanceof ReactiveTransaction);
            watched.ensureNotLost(isBlocking ? confirmedLeases(transaction, watched) : watched.needed);
            watched.ensureFenced(transaction.getTransactionName());
            if (isBlocking) {
                checkAgainAfterFlush(transaction, watched);
                OpenTransactions.committing(transaction);
            }
            watched.committing(transaction);
        } catch (LockLostException | CancellationException refused) {
            if (!transaction.isReadOnly()) {
                watched.warnIfAbandoned();
            }
            throw refused;
        }
    }

    private void checkAgainAfterFlush(TransactionExecution transaction, WatchedTransaction watched) {
        if (!transaction.isNewTransaction() || hasNoLock(watched)) {
            return;
        }
        AfterFlush.run(() -> {
            if (transaction.isCompleted()) {
                return; // the session belongs to an outer transaction of another manager
            }
            try {
                watched.ensureNotLost(confirmedLeases(transaction, watched));
            } catch (LockLostException lost) {
                watched.lostInFlush = lost;
                throw lost;
            }
        });
    }

    private static boolean hasNoLock(WatchedTransaction watched) {
        return watched.needed.isEmpty() && ThreadLeases.ofThread().isEmpty();
    }

    /**
     * Returns the leases that a blocking commit needs, after asking their stores if it writes. Includes the locks that
     * were taken inside the transaction, because code may unlock them only after it.
     */
    private List<Lease> confirmedLeases(TransactionExecution transaction, WatchedTransaction watched) {
        List<Lease> needed = new ArrayList<>(watched.needed);
        if (hasNoLock(watched)) {
            return needed;
        }
        if (ThreadLeases.ofThread().filter(ThreadLeases::hasLeaseInCode).isPresent()) {
            currentLeases().stream()
                    .filter(lease -> lease instanceof EngineWiring.Deferrable own && own.awaitsClose())
                    .forEach(needed::add);
        }
        if (transaction.isNewTransaction()) {
            ReleaseAfterCompletion.addNeededLeases(needed);
            if (!transaction.isReadOnly()) {
                Leases.confirm(needed);
            }
        }
        return needed;
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
        ended(transaction, failure == null);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
        WatchedTransaction watched = ended(transaction, false);
        LockLostException lost = watched == null ? null : watched.lostInFlush;
        if (lost != null) {
            throw lost; // instead of the exception in which Hibernate has wrapped it
        }
    }

    private @Nullable WatchedTransaction ended(TransactionExecution transaction, boolean hasCommitted) {
        if (transaction instanceof ReactiveTransaction) {
            ReactiveTransactionRegistry.completed(transaction);
        }
        WatchedTransaction watched = open.remove(transaction);
        if (watched != null) {
            watched.ended(hasCommitted);
        }
        return watched;
    }

    /** Returns the calling thread's leases from all lock managers. */
    private List<Lease> currentLeases() {
        List<Lease> leases = new ArrayList<>();
        try {
            managers.stream(ObjectProvider.UNFILTERED).forEach(manager -> leases.addAll(manager.currentAll()));
        } catch (RuntimeException e) {
            log.warn(
                    "A LockManager failed to return the current leases; only those of annotated methods are checked",
                    e);
        }
        return leases;
    }

    /** Lets code in the transaction find out which locks were held when it began. */
    private record Begun(TransactionExecution transaction, WatchedTransaction watched)
            implements TransactionSynchronization {

        /** Spring reports a savepoint like a transaction, but it has no separate commit. */
        boolean isSavepoint() {
            return !transaction.isNewTransaction();
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            if (isSavepoint()) {
                watched.ensureNotLost(watched.needed);
            }
        }
    }
}
