/** Utilities for backends: the trial lock, periodic cleanup, retries of releases, and a base class for decorators. */
@NullMarked
package io.distributedlock.spi.support;

import org.jspecify.annotations.NullMarked;
