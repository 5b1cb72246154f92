/**
 * Helpers for all modules: clocks, randomness, threads and timers, backoff, CPU shortage, and the text of
 * durations, messages and plain SQL. Depends on no other package, and is not part of the API.
 */
@NullMarked
package io.distributedlock.internal;

import org.jspecify.annotations.NullMarked;
