/**
 * Base classes for backends whose store has no blocking acquire. Extend
 * {@link io.distributedlock.spi.queue.QueueBackend} for a store with a clock and compare-and-set, or
 * {@link io.distributedlock.spi.queue.AskingBackend} for any other store that replies immediately.
 *
 * <h2>Classes, for maintainers</h2>
 *
 * <ul>
 *   <li><b>Waiting.</b> {@code AskingBackend} has an {@code AskingClaim} for each claim, which polls, and retries its
 *       removal. {@code LongQueue} has the intervals for waiters that are far from the front.
 *   <li><b>The record.</b> {@code LockQueue} is the state of one lock, with a {@code QueuedClaim} for each holder and
 *       waiter. It decides about all grants, without a clock or I/O.
 *   <li><b>Steps.</b> {@code QueueBackend}, {@code QueueRenewals} and {@code QueueNotes} turn each request into a step:
 *       a function that reads or changes one record. A {@code QueueChange} combines the steps of a lock into one write.
 *   <li><b>Writing.</b> Each lock belongs to a {@code QueueStripe}, which has one request in flight.
 *       {@code PendingChanges} selects the next batch, and {@code RecordWriter} sends it and caches the records.
 * </ul>
 *
 * <h2>The path of a change</h2>
 *
 * <p>A change is first applied to the cached record, and written without a read. If it is still open afterwards, the
 * record is read, and the steps run again. What follows a write depends on its {@code WriteResult}:
 *
 * <ul>
 *   <li><b>Written:</b> the steps complete, and the waiters that got the lock are notified.
 *   <li><b>Refused:</b> the record is read again. A waiter in a long queue yields to other writers, and backs off. If
 *       the version has not changed, something else has locked the record, and the change is retried later.
 *   <li><b>Skipped:</b> another write of the batch failed, so this one is retried alone.
 *   <li><b>Replaced or unknown:</b> the write has or may have happened. The steps run again on the current record, except
 *       those that must not run twice, such as a forced release.
 * </ul>
 *
 * <h2>Threads</h2>
 *
 * <p>Callers only add steps. Reads, writes and notifications run on the stripe's executor, and may block. The timer
 * starts polls and retries, and never blocks. {@code AskingClaim} decides under its monitor, and acts outside it.
 */
@NullMarked
package io.distributedlock.spi.queue;

import org.jspecify.annotations.NullMarked;
