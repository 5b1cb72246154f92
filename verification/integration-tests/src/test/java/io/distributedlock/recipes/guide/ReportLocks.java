package io.distributedlock.recipes.guide;

import io.distributedlock.engine.LockEngine;
import io.distributedlock.redis.RedisLockBackend;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;

/**
 * The second lock manager in docs/locks-in-code.md. Not a {@code @Configuration}, so that no component scan finds it.
 */
public class ReportLocks {

    @Bean(defaultCandidate = false)
    RedisLockBackend reportStore(@Value("${reports.redis-url}") String url) {
        return RedisLockBackend.builder(RedisURI.create(url))
                .namespace("reports")
                .build();
    }

    @Bean(defaultCandidate = false)
    LockEngine reports(@Qualifier("reportStore") RedisLockBackend backend) {
        return LockEngine.builder(backend).leaseTime(Duration.ofSeconds(30)).build();
    }
}
