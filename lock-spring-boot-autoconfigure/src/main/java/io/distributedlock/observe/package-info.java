/** Metrics, tracing, events and context propagation. */
@NullMarked
package io.distributedlock.observe;

import org.jspecify.annotations.NullMarked;
