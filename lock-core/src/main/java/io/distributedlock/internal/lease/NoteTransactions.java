package io.distributedlock.internal.lease;

import io.distributedlock.Lease;
import java.util.List;

/**
 * Connects notes to the application's transactions: a note written in a transaction is deferred until the commit.
 */
public interface NoteTransactions {

    /**
     * Tells whether a note has to wait for the calling thread's transaction.
     *
     * @param lease the lease that writes the note
     * @return {@code false} if the note can be written now
     * @throws IllegalStateException if it would have to wait for a transaction that it cannot join
     */
    boolean mustWait(Lease lease);

    /**
     * Adds a note to the calling thread's transaction.
     *
     * @param note notified of the transaction's outcome
     */
    void join(Participant note);

    /**
     * Returns the notes that have joined the calling thread's transaction.
     *
     * @return the notes, excluding those of suspended transactions; empty outside a transaction
     */
    List<Participant> participants();

    /** The note of one lock in one transaction. Exactly one of the three completion methods is called. */
    interface Participant {

        /**
         * Remembers the current text.
         *
         * @param savepoint the savepoint that was just created
         */
        void savepoint(Object savepoint);

        /**
         * Restores the text of a savepoint.
         *
         * @param savepoint may be older than this participant
         */
        void rollbackTo(Object savepoint);

        /** Writes the note. */
        void committed();

        /** Discards the note. */
        void rolledBack();

        /** Discards the note with a warning: the data may or may not be committed. */
        void outcomeUnknown();
    }
}
