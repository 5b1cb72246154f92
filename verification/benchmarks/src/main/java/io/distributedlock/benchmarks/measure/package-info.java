/** Load generation in time slices, safety checks and statistics. */
@NullMarked
package io.distributedlock.benchmarks.measure;

import org.jspecify.annotations.NullMarked;
