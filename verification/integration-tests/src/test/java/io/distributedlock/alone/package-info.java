/**
 * Checks that with one instance, a healthy store and no competing call, an application behaves as it does without the
 * library, and that the lock is free when the work has ended. Start reading at {@code AloneTable}.
 * {@code AlwaysLockedTable} adds a competing instance, and checks that no advice makes a method run without its lock.
 * These sources are also compiled by {@code verification/smoke/alone}, so they use only the public API, and what Spring
 * Boot 3.5 has.
 */
package io.distributedlock.alone;
