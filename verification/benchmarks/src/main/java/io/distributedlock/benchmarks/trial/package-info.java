/** Fault trials: which locks violate mutual exclusion, and how long a lock stays unavailable. */
@NullMarked
package io.distributedlock.benchmarks.trial;

import org.jspecify.annotations.NullMarked;
