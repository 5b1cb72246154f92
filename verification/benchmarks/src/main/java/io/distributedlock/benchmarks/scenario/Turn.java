package io.distributedlock.benchmarks.scenario;

import io.distributedlock.benchmarks.measure.Slice;
import java.util.concurrent.Callable;

/**
 * One adapter's part of a round.
 *
 * @param name the adapter's name
 * @param slice runs one slice
 */
record Turn(String name, Callable<Slice> slice) {}
