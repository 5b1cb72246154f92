/**
 * Base classes for backends whose store has no blocking acquire. Extend
 * {@link io.distributedlock.spi.queue.QueueBackend} for a store with a clock and compare-and-set, or
 * {@link io.distributedlock.spi.queue.AskingBackend} for any other store that replies immediately.
 */
@NullMarked
package io.distributedlock.spi.queue;

import org.jspecify.annotations.NullMarked;

/*
 * A map of this package, for maintainers.
 *
 * --- Classes
 *
 * - Waiting. AskingBackend has an AskingClaim for each claim, which polls, and retries its
 *   removal. LongQueue has the intervals for waiters that are far from the front.
 * - The record. LockQueue is the state of one lock, with a QueuedClaim for each holder and
 *   waiter. It decides about all grants, without a clock or I/O.
 * - Steps. QueueBackend, QueueRenewals and QueueNotes turn each request into a step:
 *   a function that reads or changes one record. A QueueChange combines the steps of a lock into one write.
 * - Writing. Each lock belongs to a QueueStripe, which has one request in flight.
 *   PendingChanges selects the next batch, and RecordWriter sends it and caches the records.
 *
 * --- The path of a change
 *
 * A change is first applied to the cached record, and written without a read. If it is still open afterwards, the
 * record is read, and the steps run again. What follows a write depends on its WriteResult:
 *
 * - Written: the steps complete, and the waiters that got the lock are notified.
 * - Refused: the record is read again. A waiter in a long queue yields to other writers, and backs off. If
 *   the version has not changed, something else has locked the record, and the change is retried later.
 * - Skipped: another write of the batch failed, so this one is retried alone.
 * - Replaced or unknown: the write has or may have happened. The steps run again on the current record, except
 *   those that must not run twice, such as a forced release.
 *
 * --- Threads
 *
 * Callers only add steps. Reads, writes and notifications run on the stripe's executor, and may block. The timer
 * starts polls and retries, and never blocks. AskingClaim decides under its monitor, and acts outside it.
 */
