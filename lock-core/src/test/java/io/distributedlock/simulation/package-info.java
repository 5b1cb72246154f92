/**
 * A deterministic simulation: the real engines and backends of several instances, on one thread, in virtual time,
 * driven by one seed.
 *
 * <ul>
 *   <li>{@code Simulation} is one run. {@code Scenario} draws its settings from the seed.
 *   <li>{@code Scheduler} orders all events. A {@code Host} is one machine: its clocks, its pauses and its network link.
 *   <li>An {@code Instance} is an engine on a host; each {@code Caller} is one of its threads.
 *   <li>A {@code Store} is a model: {@code RecordStore} of databases and MongoDB, {@code MessageStore} of Redis.
 *   <li>{@code Faults} injects faults. {@code Safety}, {@code Notes} and {@code Fairness} check invariants.
 * </ul>
 *
 * <p>Events are atomic, so races between threads are left to Lincheck.
 */
package io.distributedlock.simulation;
