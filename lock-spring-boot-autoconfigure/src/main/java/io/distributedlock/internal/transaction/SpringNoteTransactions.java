package io.distributedlock.internal.transaction;

import io.distributedlock.Lease;
import io.distributedlock.internal.fencing.ReactiveTransactionRegistry;
import io.distributedlock.internal.lease.NoteTransactions;
import java.util.List;
import org.springframework.core.Ordered;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Defers notes until the thread's innermost transaction commits. Rejects notes in reactive transactions. */
final class SpringNoteTransactions implements NoteTransactions {

    @Override
    public boolean mustWait(Lease lease) {
        if (ReactiveTransactionRegistry.involves(lease.holder(), lease.fencingToken())) {
            throw new IllegalStateException(("Cannot leave a note of lock '%s' while a reactive transaction is open:"
                            + " the note would survive a rollback."
                            + " Call leaveNote after the transaction has completed, for example in then(...)"
                            + " or after the transactional suspend function has returned")
                    .formatted(lease.name()));
        }
        return isActive();
    }

    @Override
    public void join(Participant note) {
        TransactionSynchronizationManager.registerSynchronization(new Callbacks(note));
    }

    @Override
    public List<Participant> participants() {
        if (!isActive()) {
            return List.of();
        }
        return TransactionSynchronizationManager.getSynchronizations().stream()
                .filter(Callbacks.class::isInstance)
                .map(callbacks -> ((Callbacks) callbacks).note())
                .toList();
    }

    private static boolean isActive() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.isSynchronizationActive();
    }

    private record Callbacks(Participant note) implements TransactionSynchronization {

        /** The note is written before commit listeners run and before the lock is released. */
        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void savepoint(Object savepoint) {
            note.savepoint(savepoint);
        }

        @Override
        public void savepointRollback(Object savepoint) {
            note.rollbackTo(savepoint);
        }

        /** Spring skips afterCommit if another callback throws, or if the note was left in such a callback. */
        @Override
        public void afterCompletion(int status) {
            switch (status) {
                case STATUS_COMMITTED -> note.committed();
                case STATUS_ROLLED_BACK -> note.rolledBack();
                default -> note.outcomeUnknown();
            }
        }
    }
}
