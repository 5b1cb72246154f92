/**
 * Ties locks to Spring's transactions: a lock is released after the commit, and a lost lock prevents the commit.
 *
 * <ul>
 *   <li><b>The call:</b> a {@code LockScope} shows the {@code Leases} of a locked method to the transactions that begin
 *       in it, through a thread-local. {@code internal.aop} opens and ends it.
 *   <li><b>Commits:</b> {@code CommitCheck} keeps a {@code WatchedTransaction} for each transaction, and rolls back
 *       after a loss. {@code CommitsInFlight} keeps the locks of a cancelled call until its commit has ended.
 *   <li><b>Releases:</b> {@code SurroundingTransaction} (with {@code ReleaseAfterCompletion}) and
 *       {@code ReactiveTransactions} (with {@code OmittedCompletion}) defer them, and {@code SpringNoteTransactions}
 *       defers notes.
 *   <li><b>Late locks:</b> {@code OpenTransactions} lists a thread's transactions, including suspended ones.
 *       {@code FreshTransactions} tells {@code internal.jpa} when one begins.
 *   <li><b>Setup:</b> {@code CommitCheckPostProcessor} adds the listeners to each transaction manager.
 * </ul>
 *
 * <p>The monitors here are those of synchronized weak collections, and the context of a reactive transaction. None is
 * held while a locked method runs or a call waits for the store.
 */
@NullMarked
package io.distributedlock.internal.transaction;

import org.jspecify.annotations.NullMarked;
