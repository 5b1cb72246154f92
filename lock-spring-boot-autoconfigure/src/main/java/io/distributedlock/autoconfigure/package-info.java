/**
 * Auto-configuration of distributed locks: bean definitions, conditions, properties and native-image hints. No other
 * package of this module depends on it.
 *
 * <p>The mechanisms live in packages below {@code io.distributedlock.internal}, and take plain values instead of
 * {@link io.distributedlock.autoconfigure.LockProperties}:
 *
 * <ul>
 *   <li>{@code client} chooses the client, address and database of a store;
 *   <li>{@code lifecycle} starts and stops locks with the context;
 *   <li>{@code properties} checks keys and values at startup;
 *   <li>{@code health} checks stores and fences;
 *   <li>{@code job} runs scheduled jobs;
 *   <li>{@code boot} hides the differences between Spring Boot 3.5 and 4;
 *   <li>{@code diagnostics} reports startup failures.
 * </ul>
 */
@NullMarked
package io.distributedlock.autoconfigure;

import org.jspecify.annotations.NullMarked;
