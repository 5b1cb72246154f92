package io.distributedlock.redis;

import org.junit.jupiter.api.Tag;

/** Redis 6.2 words the errors of scripts differently from later versions. */
@Tag("stores")
class EmbeddedRedisErrorTests extends RedisErrorTests implements ServerOfClass.Embedded {}
