package io.distributedlock.internal.aop;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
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

    /** The check for each active transaction. The keys are weak, because a manager may not report every completion. */
    private final Map<TransactionExecution, Check> checks = Collections.synchronizedMap(new WeakHashMap<>());

    /** The losses that were found after Hibernate's flush. */
    private final Map<TransactionExecution, LockLostException> lostInFlush =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final CommitTracker commits = new CommitTracker();

    public CommitCheck(ObjectProvider<LockManager> managers) {
        this.managers = managers;
    }

    /** Whether the transaction of the running method began after the calling thread acquired this lease. */
    boolean hasTransactionBegunUnder(Lease lease) {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.getSynchronizations().stream()
                        .anyMatch(synchronization -> synchronization instanceof Begun begun
                                && !begun.isSavepoint()
                                && begun.check().concerns(lease)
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
            begun(transaction);
        }
    }

    /** Must not throw: the transaction has begun, and would stay open. */
    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        if (failure != null || transaction instanceof ReactiveTransaction) {
            return;
        }
        // Kafka's transactions are not synchronized, and have no database connection to warn about.
        if (TransactionSynchronizationManager.isActualTransactionActive()) {
            OpenTransactions.begun(transaction);
        }
        Check check = begun(transaction);
        if (check != null && TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new Begun(transaction, check));
        }
        AfterFlush.beforeJtaClosesSessions(transaction, () -> checkAgainAfterFlush(transaction, check));
    }

    private @Nullable Check begun(TransactionExecution transaction) {
        LockScope scope = LockScope.innermost();
        commits.begun(transaction, scope);
        // Saves a transaction without locks the lookup of the managers.
        List<Lease> leases = scope == null && ThreadLeases.ofThread().isEmpty() ? List.of() : leases(scope);
        if (leases.isEmpty()) {
            return null;
        }
        Check check = new Check(leases, scope, calls(scope));
        checks.put(transaction, check);
        return check;
    }

    /** Spring's last callback in which an exception still causes a rollback. */
    @Override
    public void beforeCommit(TransactionExecution transaction) {
        Check check = checks.get(transaction);
        try {
            boolean isBlocking = !(transaction instanceof ReactiveTransaction);
            if (isBlocking) {
                ensureLocksAreHeld(transaction, check);
            }
            if (check != null) {
                check.ensureNotLost();
                check.ensureFenced(transaction.getTransactionName());
            }
            if (isBlocking) {
                checkAgainAfterFlush(transaction, check);
                OpenTransactions.committing(transaction);
            }
            commits.committing(transaction);
        } catch (LockLostException | CancellationException refused) {
            if (check != null && !transaction.isReadOnly()) {
                check.warnIfAbandoned();
            }
            throw refused;
        }
    }

    private void checkAgainAfterFlush(TransactionExecution transaction, @Nullable Check check) {
        if (!transaction.isNewTransaction()
                || (check == null && ThreadLeases.ofThread().isEmpty())) {
            return;
        }
        AfterFlush.run(() -> {
            if (transaction.isCompleted()) {
                return; // the session belongs to an outer transaction of another manager
            }
            try {
                ensureLocksAreHeld(transaction, check);
                if (check != null) {
                    check.ensureNotLost();
                }
            } catch (LockLostException lost) {
                lostInFlush.put(transaction, lost);
                throw lost;
            }
        });
    }

    /** Includes the locks that were taken inside the transaction. Code may unlock them only after it. */
    private void ensureLocksAreHeld(TransactionExecution transaction, @Nullable Check check) {
        boolean threadHasLeases = !ThreadLeases.ofThread().isEmpty();
        if (check == null && !threadHasLeases) {
            return; // saves a transaction without locks the lookup of the managers
        }
        List<Lease> needed = new ArrayList<>(check == null ? List.of() : check.leases());
        if (threadHasLeases) {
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
        needed.forEach(Leases::ensureNotLost);
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
        Check check = checks.remove(transaction);
        if (check != null && failure == null) {
            check.committed();
        }
        commits.ended(transaction);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
        checks.remove(transaction);
        commits.ended(transaction);
        LockLostException lost = lostInFlush.remove(transaction);
        if (lost != null) {
            throw lost; // instead of the exception in which Hibernate has wrapped it
        }
    }

    /** Returns the calling thread's leases from all lock managers, in a new list. */
    List<Lease> currentLeases() {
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

    private List<Lease> leases(@Nullable LockScope innermost) {
        List<Lease> leases = currentLeases();
        for (LockScope around = innermost; around != null; around = around.outer()) {
            if (around.ignoresLoss()) {
                leases.removeAll(around.leases().all());
            } else {
                leases.addAll(around.leases().all());
            }
        }
        return leases;
    }

    /** A nested call has its own locks, so it does not depend on an outer call that has already ended. */
    private static List<LockScope> calls(@Nullable LockScope innermost) {
        List<LockScope> calls = new ArrayList<>();
        for (LockScope around = innermost; around != null; around = around.outer()) {
            if (calls.isEmpty() || !around.hasEndedWithLoss()) {
                calls.add(around);
            }
        }
        return calls;
    }

    /**
     * What to check before a transaction commits.
     *
     * @param scope the scope in which the transaction began, if any
     * @param calls that scope and those around it at the time, which may end before the transaction does
     */
    private record Check(List<Lease> leases, @Nullable LockScope scope, List<LockScope> calls) {

        boolean concerns(Lease lease) {
            return leases.stream().anyMatch(held -> Leases.haveSameGrant(held, lease));
        }

        void ensureNotLost() {
            leases.forEach(Leases::ensureNotLost);
            calls.forEach(LockScope::ensureNotEndedWithLoss);
        }

        void ensureFenced(String transaction) {
            RuntimeException unfenced = scope == null ? null : scope.missingFenceBefore(transaction);
            if (unfenced != null) {
                throw unfenced;
            }
        }

        /** The caller of a call that was cancelled or has ended no longer gets the exception of its commit. */
        void warnIfAbandoned() {
            for (LockScope around : calls) {
                // A nested call that has outlived a cancelled one can fail only for its own reasons.
                boolean isPartOfCall = around == scope || !around.hasEnded();
                if (around.hasEndedWithLoss() || (around.isCancelled() && isPartOfCall)) {
                    log.warn(
                            "{} was cancelled or has lost its lock, so a transaction of that call is rolled back."
                                    + " If a write must outlast a cancellation, move it to a blocking locked method"
                                    + " of its own. To record a lost lock, write in the calling code",
                            around.locked());
                    return;
                }
            }
        }

        void committed() {
            for (LockScope around = scope; around != null; around = around.outer()) {
                around.committed();
            }
        }
    }

    /** Lets code in the transaction find out which locks were held when it began. */
    private record Begun(TransactionExecution transaction, Check check) implements TransactionSynchronization {

        /** Spring reports a savepoint like a transaction, but it has no separate commit. */
        boolean isSavepoint() {
            return !transaction.isNewTransaction();
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            if (isSavepoint()) {
                check.ensureNotLost();
            }
        }
    }
}
