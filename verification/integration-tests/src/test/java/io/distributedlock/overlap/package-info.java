/**
 * Checks that the work under a lock never overlaps, for each {@code Way} to run it, each {@code Ending} and each kind
 * of {@code Caller}. Start reading at {@code OverlapTable}.
 */
package io.distributedlock.overlap;
