/** The Redis backend: atomic Lua scripts, a queue of waiters, and hand-off by pub/sub. */
@NullMarked
package io.distributedlock.redis;

import org.jspecify.annotations.NullMarked;
