package io.distributedlock.internal.transaction;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.ReactiveTransaction;
import org.springframework.transaction.TransactionExecution;

/** What {@link CommitCheck} knows about a transaction. It must not refer to that transaction, which is its weak key. */
final class WatchedTransaction {

    private static final Logger log = LoggerFactory.getLogger(CommitCheck.class);

    /** The scope in which the transaction began, if any. */
    private final @Nullable LockScope scope;

    /** The leases that were held when it began. */
    final List<Lease> held;

    /** Those of them whose loss rolls it back. */
    final List<Lease> needed;

    /** The scope and those around it at the time, which may end before the transaction does. */
    private final List<LockScope> calls = new ArrayList<>();

    private final CompletableFuture<Boolean> end = new CompletableFuture<>();

    /** A loss that was found after Hibernate's flush. */
    volatile @Nullable LockLostException lostInFlush;

    /** @param ofThread the leases that the lock managers know of. A decorated manager may lack those of the scopes */
    WatchedTransaction(@Nullable LockScope scope, List<Lease> ofThread) {
        this.scope = scope;
        this.held = new ArrayList<>(ofThread);
        this.needed = new ArrayList<>(ofThread);
        for (LockScope around = scope; around != null; around = around.outer()) {
            held.addAll(around.leases().all());
            if (around.ignoresLoss()) {
                needed.removeAll(around.leases().all());
            } else {
                needed.addAll(around.leases().all());
            }
            // A nested call has its own locks, so it does not depend on an outer call that has already ended.
            if (calls.isEmpty() || !around.hasEndedWithLoss()) {
                calls.add(around);
            }
        }
        if (needed.isEmpty()) {
            calls.clear();
        }
    }

    boolean needs(Lease lease) {
        return needed.stream().anyMatch(each -> Leases.haveSameGrant(each, lease));
    }

    /** @param leases the needed ones, and any that were taken since */
    void ensureNotLost(List<Lease> leases) {
        leases.forEach(Leases::ensureNotLost);
        calls.forEach(LockScope::ensureNotEndedWithLoss);
    }

    void ensureFenced(String transaction) {
        RuntimeException unfenced = calls.isEmpty() ? null : calls.getFirst().missingFenceBefore(transaction);
        if (unfenced != null) {
            throw unfenced;
        }
    }

    /** Keeps the call's locks until {@link #ended}. Throws if the call was cancelled, and has given them up. */
    void committing(TransactionExecution transaction) {
        if (scope != null) {
            scope.committing(transaction, end);
        } else if (transaction instanceof ReactiveTransaction) {
            CommitsInFlight.OF_UNKNOWN_CALLS.add(transaction, end);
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

    void ended(boolean hasCommitted) {
        if (hasCommitted && !needed.isEmpty()) {
            for (LockScope around = scope; around != null; around = around.outer()) {
                around.committed();
            }
        }
        end.complete(true);
    }
}
