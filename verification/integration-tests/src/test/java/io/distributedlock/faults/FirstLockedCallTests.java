package io.distributedlock.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.faults.StartingProcess.First;
import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.RedisServerExtension;
import io.distributedlock.testserver.ZooKeeperServerExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * On a busy CPU, a JVM needs seconds to open its first connection. The first locked call must still get its lock,
 * whenever it is made.
 */
@Tag("faults")
@Tag("nightly")
@EnabledOnOs(OS.LINUX)
@Isolated("pauses and kills processes, which need the processors for themselves")
class FirstLockedCallTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @RegisterExtension
    static final RedisServerExtension REDIS = RedisServerExtension.any();

    @RegisterExtension
    static final ZooKeeperServerExtension ZOOKEEPER = ZooKeeperServerExtension.any();

    private Process busy;

    @BeforeEach
    void keepTheCpuBusy() throws IOException {
        busy = new ProcessBuilder("taskset", "-c", "0", "sh", "-c", "while :; do :; done").start();
    }

    @AfterEach
    void stop() {
        busy.destroyForcibly();
    }

    @ParameterizedTest
    @CsvSource({"POST_CONSTRUCT, 0", "RUNNER, 50ms", "RUNNER, 2s", "READY, 1s", "SCHEDULED, 0"})
    void firstCallGetsItsLockInRedis(First first, String wait) throws IOException {
        runs(first, wait, "--lock.backend=redis", "--lock.redis.url=" + REDIS.uri());
    }

    @ParameterizedTest
    @CsvSource({"POST_CONSTRUCT, 0", "RUNNER, 50ms", "RUNNER, 2s", "READY, 1s", "SCHEDULED, 0"})
    void firstCallGetsItsLockInZooKeeper(First first, String wait) throws IOException {
        runs(first, wait, "--lock.backend=zookeeper", "--lock.zookeeper.connect-string=" + ZOOKEEPER.connectString());
    }

    private static void runs(First first, String wait, String backend, String address) throws IOException {
        // The previous test's process was killed while it held its lock.
        String namespace = "--lock.namespace=" + UUID.randomUUID();
        try (ChildJvm application = ChildJvm.startOnOneProcessor(
                StartingProcess.class, "--first=" + first, "--wait=" + wait, namespace, backend, address)) {
            String outcome =
                    application.awaitLine(line -> line.startsWith("RAN") || line.startsWith("FAILED"), TIMEOUT);
            if (outcome.matches("FAILED \\S*LockBackendException.*(no reply|not connected).*")) {
                throw new ConditionTimeoutException("The first connection took too long: " + outcome);
            }
            assertThat(outcome).isEqualTo("RAN");
        }
    }
}
