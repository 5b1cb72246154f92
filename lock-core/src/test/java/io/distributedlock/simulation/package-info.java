/**
 * A deterministic simulation: the real engines and backends of several instances, on one thread, in virtual time,
 * driven by one seed.
 *
 * <ul>
 *   <li>{@code Simulation} is one run. {@code Scenario} draws its settings from the seed.
 *   <li>{@code Scheduler} orders all events. A {@code Host} is one machine: its clocks, its pauses and its network
 *       link.
 *   <li>An {@code Instance} is an engine on a host; each {@code Caller} is one of its threads.
 *   <li>{@code RecordStore} is a model of databases and MongoDB. The Redis module adds a {@code Store} for one server
 *       and one for a quorum, and compiles this package with its tests.
 *   <li>{@code Faults} injects faults. {@code Safety}, {@code Leaders}, {@code Notes}, {@code Fairness} and
 *       {@code Positions} check invariants.
 * </ul>
 *
 * <p>Events are atomic, so races between threads are left to Lincheck.
 */
package io.distributedlock.simulation;
