/**
 * The API for applications. Start with {@link io.distributedlock.LockManager}: it takes a
 * {@link io.distributedlock.LockRequest} and returns a {@link io.distributedlock.Lease}, which is closed to release the
 * lock.
 */
@NullMarked
package io.distributedlock;

import org.jspecify.annotations.NullMarked;
