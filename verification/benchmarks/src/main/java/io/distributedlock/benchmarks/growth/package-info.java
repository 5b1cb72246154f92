/** How the cost of a call grows with the number of waiters, instances and names. */
@NullMarked
package io.distributedlock.benchmarks.growth;

import org.jspecify.annotations.NullMarked;
