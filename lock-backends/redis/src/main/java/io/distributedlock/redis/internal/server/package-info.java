/** Redis deployments (a single server or a Cluster), key names and the stored format of a lock. */
@NullMarked
package io.distributedlock.redis.internal.server;

import org.jspecify.annotations.NullMarked;
