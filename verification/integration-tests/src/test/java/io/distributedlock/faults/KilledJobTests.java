package io.distributedlock.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.RedisServerExtension;
import io.distributedlock.testserver.Signal;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("faults")
@Timeout(300)
class KilledJobTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.own();

    private static ChildJvm start(boolean hangs) throws IOException {
        return ChildJvm.start(
                KilledJobProcess.class,
                "--lock.redis.url=" + redis.uri(),
                "--lock.lease-time=3s", // so that the lock is free early in the period
                "--hangs=" + hangs);
    }

    private static Instant awaitRun(ChildJvm instance) {
        String line = instance.awaitLine(text -> text.startsWith("RUN "), Duration.ofMinutes(2));
        return Instant.parse(line.substring("RUN ".length()));
    }

    @Test
    void successorOfAKilledInstanceRunsInTheNextPeriod() throws IOException {
        Instant interrupted;
        try (ChildJvm killed = start(true)) {
            interrupted = awaitRun(killed);
            killed.send(Signal.KILL);
        }

        try (ChildJvm successor = start(false)) {
            assertThat(awaitRun(successor)).isAfterOrEqualTo(interrupted.plusSeconds(27));
        }
    }
}
