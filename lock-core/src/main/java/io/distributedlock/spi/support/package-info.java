/**
 * Utilities for backends and integrations: daemon threads, timers, callbacks, retries, error messages and a base class
 * for decorators.
 */
@NullMarked
package io.distributedlock.spi.support;

import org.jspecify.annotations.NullMarked;
