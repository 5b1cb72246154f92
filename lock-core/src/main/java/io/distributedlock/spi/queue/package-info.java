/**
 * Base classes for backends whose store has no blocking acquire. Extend
 * {@link io.distributedlock.spi.queue.QueueBackend} for a store with a clock and compare-and-set, or
 * {@link io.distributedlock.spi.queue.AskingBackend} for any other store that replies immediately.
 */
@NullMarked
package io.distributedlock.spi.queue;

import org.jspecify.annotations.NullMarked;
