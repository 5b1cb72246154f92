/** In-process JMH benchmarks. */
@NullMarked
package io.distributedlock.benchmarks.jmh;

import org.jspecify.annotations.NullMarked;
