/** Test utilities for locks: a fault-injecting backend, and virtual time. */
@NullMarked
package io.distributedlock.testkit;

import org.jspecify.annotations.NullMarked;
