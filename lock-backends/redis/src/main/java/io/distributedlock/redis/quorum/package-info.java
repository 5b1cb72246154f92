/** The Redis quorum backend (Redlock): locks in several independent servers, a majority of which must agree. */
@NullMarked
package io.distributedlock.redis.quorum;

import org.jspecify.annotations.NullMarked;
