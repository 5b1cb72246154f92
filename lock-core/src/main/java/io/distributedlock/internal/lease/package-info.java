/** Lease operations that the engine shares with the Spring integration. Not part of the API. */
@NullMarked
package io.distributedlock.internal.lease;

import org.jspecify.annotations.NullMarked;
