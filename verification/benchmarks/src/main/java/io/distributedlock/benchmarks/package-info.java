/** Benchmarks that compare this library with other lock libraries and with a baseline. */
@NullMarked
package io.distributedlock.benchmarks;

import org.jspecify.annotations.NullMarked;
