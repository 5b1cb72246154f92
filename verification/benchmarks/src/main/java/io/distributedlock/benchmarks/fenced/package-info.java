/** An application that writes to a database under a lock, with and without fencing. */
@NullMarked
package io.distributedlock.benchmarks.fenced;

import org.jspecify.annotations.NullMarked;
