/** The listeners that report locks to Micrometer and as events, and context propagation. */
@NullMarked
package io.distributedlock.observe.internal;

import org.jspecify.annotations.NullMarked;
