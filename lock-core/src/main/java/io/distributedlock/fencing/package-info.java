/** Fencing: lets a resource reject the writes of a holder that has lost its lock. */
@NullMarked
package io.distributedlock.fencing;

import org.jspecify.annotations.NullMarked;
