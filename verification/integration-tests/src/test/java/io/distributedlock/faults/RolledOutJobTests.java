package io.distributedlock.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.RedisServerExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An instance of the released version shares a job with an instance of this build. */
@Tag("faults")
@Tag("released")
class RolledOutJobTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.any();

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final String[] arguments = {
        "--lock.redis.url=" + redis.uri(),
        "--lock.namespace=rollout",
        "--spring.main.banner-mode=off",
        "--logging.level.root=warn"
    };

    @Test
    void noDueTimeIsRepeatedWithinTheMinimumHoldTime() throws IOException {
        try (ChildJvm released = ChildJvm.startReleased(PlainJobProcess.class, arguments);
                ChildJvm current = ChildJvm.start(PlainJobProcess.class, arguments)) {
            released.awaitLine("READY"::equals, TIMEOUT);
            current.awaitLine("READY"::equals, TIMEOUT);

            await().atMost(TIMEOUT).until(() -> {
                List<String> runs = runs(released, current);
                assertThat(runs).doesNotHaveDuplicates();
                return runs.size() >= 6;
            });
        }
    }

    private static List<String> runs(ChildJvm... instances) {
        return Stream.of(instances)
                .flatMap(instance -> instance.lines().stream())
                .filter(line -> line.startsWith("RUN "))
                .toList();
    }
}
