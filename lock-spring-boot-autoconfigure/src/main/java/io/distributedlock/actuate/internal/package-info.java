/** Extracts the exact lock name from HTTP and JMX requests. Not public API. */
@NullMarked
package io.distributedlock.actuate.internal;

import org.jspecify.annotations.NullMarked;
