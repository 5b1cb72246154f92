package io.distributedlock.redis;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.storm.Store;
import io.distributedlock.testserver.storm.Storm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The control run, which proves that a storm can fail. */
@Tag("faults")
@ResourceLock(ChildJvm.SEVERAL)
class RedisStormControlTests extends AbstractRedisTests {

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void aStormFailsIfTheStoreLosesItsData(@TempDir Path directory) throws Exception {
        Storm storm = new Storm(
                RedisStormTests.class, Store.of(redis.stored::leftovers, server.uri(), redis.namespace), directory);
        try (storm) {
            storm.start();
            await().atMost(LONG).pollInterval(Duration.ofMillis(200)).until(() -> {
                redis.loseData();
                String found = storm.violations().toString();
                return found.contains("Overlap") && found.contains("Lost note");
            });
        }

        assertThatThrownBy(storm::verify).hasMessageContainingAll("Overlap", "Lost note");
    }
}
