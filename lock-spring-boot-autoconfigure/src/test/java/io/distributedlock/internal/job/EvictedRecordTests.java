package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Locking;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.testserver.RedisServerExtension;
import io.lettuce.core.RedisClient;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.sync.RedisCommands;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The job records share a Redis with a cache that fills it. */
@Tag("stores")
class EvictedRecordTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.own();

    @EnableScheduling
    static class Jobs {

        @Scheduled(fixedRate = 600_000)
        @ScheduledLock("fixed-literal")
        public void literal() {}

        @Scheduled(fixedRate = 600_000)
        @ScheduledLock("fixed-${region}")
        public void placeholder() {}

        @Scheduled(fixedRate = 600_000)
        @ScheduledLock("day-#{T(System).currentTimeMillis() / 86400000000L}")
        public void expression() {}
    }

    @Test
    void onlyRecordsWhoseNamesHaveAnExpressionCanBeEvicted() {
        Locking.application(Jobs.class)
                .withConfiguration(AutoConfigurations.of(RedisLockAutoConfiguration.class))
                .withPropertyValues("lock.backend=redis", "lock.redis.url=" + redis.uri(), "region=eu")
                .run(context -> {
                    try (RedisClient client = RedisClient.create(redis.uri())) {
                        RedisCommands<String, String> server = client.connect().sync();
                        await().until(() -> server.keys("*\nrun*").stream()
                                        .filter(key -> server.get(key).contains(" done "))
                                        .count()
                                == 3);
                        List<String> fixed = server.keys("*fixed*:note");
                        for (String key : fixed) { // as a later holder that skips its run
                            String name = key.substring(key.indexOf(':') + 1, key.lastIndexOf('}'));
                            context.getBean(LockEngine.class).note(name, Long.MAX_VALUE / 2);
                        }
                        assertThat(fixed)
                                .hasSize(4)
                                .allMatch(key -> server.get(key).startsWith(Long.MAX_VALUE / 2 + " "));
                        assertThat(server.keys("*day-*:note")).hasSize(2).allMatch(key -> server.pttl(key) > 0);

                        server.configSet("maxmemory-policy", "volatile-lru");
                        server.set("cache", "value", SetArgs.Builder.ex(3_600));
                        server.configSet("maxmemory", "1");

                        await().until(() -> server.exists("cache") == 0
                                && server.keys("*day-*:note").isEmpty());
                        assertThat(server.keys("*:note")).containsExactlyInAnyOrderElementsOf(fixed);
                        server.configSet("maxmemory", "0");
                    }
                });
    }
}
