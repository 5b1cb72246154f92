package io.distributedlock.internal;

import io.distributedlock.Lease;
import java.util.List;

/** The application's transactions, as far as notes need them: a note that is left in a transaction waits for its commit. */
public interface NoteTransactions {

    /**
     * Tells whether a note has to wait for the calling thread's transaction.
     *
     * @param lease whose note it is
     * @return {@code false} if the note can be written now
     * @throws IllegalStateException if it would have to wait for a transaction that it cannot join
     */
    boolean mustWait(Lease lease);

    /**
     * Adds a note to the calling thread's transaction.
     *
     * @param note is told how the transaction ends
     */
    void join(Participant note);

    /**
     * Returns the notes that have joined the calling thread's transaction.
     *
     * @return none of a suspended transaction; empty outside a transaction
     */
    List<Participant> participants();

    /** The note of one lock in one transaction. Exactly one of the three methods that end it is called. */
    interface Participant {

        /**
         * Remembers the current text.
         *
         * @param savepoint was just created
         */
        void savepoint(Object savepoint);

        /**
         * Restores the text of a savepoint.
         *
         * @param savepoint may be older than this participant
         */
        void rollbackTo(Object savepoint);

        /** Ends it by writing the note. */
        void committed();

        /** Ends it by dropping the note. */
        void rolledBack();

        /** Ends it by dropping the note with a warning: the data may or may not be committed. */
        void outcomeUnknown();
    }
}
