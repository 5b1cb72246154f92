/** Test utilities for locks: a history checker, a fault-injecting backend, and virtual time. */
@NullMarked
package io.distributedlock.testkit;

import org.jspecify.annotations.NullMarked;
