/** Real servers that are started and stopped with a run. */
@NullMarked
package io.distributedlock.benchmarks.server;

import org.jspecify.annotations.NullMarked;
