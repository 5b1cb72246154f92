/**
 * The storm: one workload, one set of faults and one checker for all stores.
 *
 * <ul>
 *   <li>{@code StormTests} is extended per store and topology, and describes it as a {@code Store}.
 *   <li>{@code Storm} starts the {@code Instance}s, injects the faults and waits for progress.
 *   <li>{@code StormProcess} runs the {@code Workload} in each instance, and its {@code Recorder} writes the
 *       {@code History}.
 *   <li>{@code Checker} finds the violations in it.
 * </ul>
 */
@NullMarked
package io.distributedlock.testserver.storm;

import org.jspecify.annotations.NullMarked;
