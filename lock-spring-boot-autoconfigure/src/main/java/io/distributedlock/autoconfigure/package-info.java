/**
 * Auto-configuration of distributed locks: bean definitions, conditions, properties and native-image hints. No other
 * package of this module depends on it.
 */
@NullMarked
package io.distributedlock.autoconfigure;

import org.jspecify.annotations.NullMarked;

/*
 * A map of this package, for maintainers.
 *
 * The mechanisms live in packages below io.distributedlock.internal, and take plain values instead of
 * io.distributedlock.autoconfigure.LockProperties:
 *
 * - advice shapes the proxies of locked beans;
 * - client chooses the client, address and database of a store;
 * - lifecycle starts and stops locks with the context;
 * - properties checks keys and values at startup;
 * - health checks stores and fences;
 * - job runs scheduled jobs;
 * - boot hides the differences between Spring Boot 3.5 and 4;
 * - diagnostics reports startup failures.
 */
