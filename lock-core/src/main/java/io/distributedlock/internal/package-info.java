/** Clocks, randomness and the duration format. Depends on no other package, and is not part of the API. */
@NullMarked
package io.distributedlock.internal;

import org.jspecify.annotations.NullMarked;
