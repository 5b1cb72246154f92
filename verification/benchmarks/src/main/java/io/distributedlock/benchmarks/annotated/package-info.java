/** An application whose methods are locked in Redis, by annotation and with Redisson. */
@NullMarked
package io.distributedlock.benchmarks.annotated;

import org.jspecify.annotations.NullMarked;
