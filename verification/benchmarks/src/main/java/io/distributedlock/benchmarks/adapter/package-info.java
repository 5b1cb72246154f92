/** Adapters that put each measured lock behind the same acquire and release interface. */
@NullMarked
package io.distributedlock.benchmarks.adapter;

import org.jspecify.annotations.NullMarked;
