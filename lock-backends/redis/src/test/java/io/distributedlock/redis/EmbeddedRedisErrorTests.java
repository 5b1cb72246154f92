package io.distributedlock.redis;

import org.junit.jupiter.api.Tag;

/** Redis 6.2 formats script errors differently from later versions. */
@Tag("stores")
class EmbeddedRedisErrorTests extends RedisErrorTests implements ServerOfClass.Embedded {}
