/**
 * The work under a lock never overlaps. Start reading at {@code OverlapTable}.
 *
 * <p>Most tests watch leases, but these watch the application: two Spring contexts record only when a method, listener
 * or commit starts and ends. They combine each {@code Way} to run locked code with each {@code Ending}, while it waits,
 * works or commits, on a platform thread, a {@code ForkJoinPool} and a virtual thread. The work must run
 * at most once, end before the next holder starts, and leave nothing held or waiting. The ways include nested locks and
 * calls with several names, and the work may throw the library's own exceptions. A leak or a hang is not retried.
 *
 * <p>{@code Combination.mayOverlap} lists the exceptions, which docs/limits.md documents. Add each new way
 * or ending there. {@code ShortOverlapTests} runs a selection with the fast tests.
 */
package io.distributedlock.overlap;
