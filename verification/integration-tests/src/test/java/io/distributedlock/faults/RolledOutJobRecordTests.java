package io.distributedlock.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.RedisServerExtension;
import io.distributedlock.testserver.Signal;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The released version and this build read each other's job records: neither repeats a completed run, and each can take
 * over a run from the other.
 */
@Tag("released")
@Timeout(300)
class RolledOutJobRecordTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.any();

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String namespace = UUID.randomUUID().toString();

    private String[] arguments(boolean late) {
        return new String[] {
            "--lock.redis.url=" + redis.uri(),
            "--lock.namespace=" + namespace,
            "--lock.lease-time=8s",
            "--late=" + late,
            "--spring.main.banner-mode=off",
            "--logging.level.root=warn"
        };
    }

    @Test
    void thisBuildTakesOverFromTheReleasedVersion() throws IOException {
        try (ChildJvm released = ChildJvm.startReleased(RecordedJobProcess.class, arguments(false));
                ChildJvm current = ChildJvm.start(RecordedJobProcess.class, arguments(true))) {
            assertTakeOver(released, current);
        }
    }

    @Test
    void theReleasedVersionTakesOverFromThisBuild() throws IOException {
        try (ChildJvm released = ChildJvm.startReleased(RecordedJobProcess.class, arguments(true));
                ChildJvm current = ChildJvm.start(RecordedJobProcess.class, arguments(false))) {
            assertTakeOver(current, released);
        }
    }

    private static void assertTakeOver(ChildJvm dying, ChildJvm surviving) {
        try {
            dying.awaitLine("READY"::equals, TIMEOUT);
            surviving.awaitLine("READY"::equals, TIMEOUT);
            int before = completed(dying).size();
            await().atMost(TIMEOUT).until(() -> endsWithThreeRunsInARow(completed(dying), before));

            dying.say("hang");
            String hangs = dying.awaitLine(line -> line.startsWith("HANGS "), TIMEOUT);
            dying.send(Signal.KILL);

            surviving.awaitLine(hangs.replace("HANGS", "DONE")::equals, TIMEOUT);
        } finally {
            assertThat(completed(dying, surviving)).doesNotHaveDuplicates();
        }
    }

    /**
     * An instance takes over only a due time for which its own timer has fired. While the JVMs warm up, they take
     * turns, and a slow run makes Spring skip the next firing of that instance.
     */
    private static boolean endsWithThreeRunsInARow(List<String> runs, int ignored) {
        List<Instant> due = runs.stream()
                .skip(Math.max(ignored, runs.size() - 3))
                .map(line -> Instant.parse(line.substring("DONE ".length())))
                .toList();
        return due.size() == 3 && due.get(0).plusSeconds(4).equals(due.get(2));
    }

    private static List<String> completed(ChildJvm... instances) {
        return Stream.of(instances)
                .flatMap(instance -> instance.lines().stream())
                .filter(line -> line.startsWith("DONE "))
                .toList();
    }
}
