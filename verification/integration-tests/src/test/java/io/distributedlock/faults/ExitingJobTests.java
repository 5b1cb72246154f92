package io.distributedlock.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.internal.job.ScheduledJobs;
import io.distributedlock.job.JobRecord;
import io.distributedlock.job.JobRecord.Outcome;
import io.distributedlock.job.JobStatus;
import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.RedisServerExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A job that calls {@code System.exit} blocks while a shutdown hook closes its context. */
@Tag("faults")
@Timeout(300)
class ExitingJobTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.any();

    @Test
    void runIsDone() throws IOException {
        String url = "lock.redis.url=" + redis.uri();
        String namespace = "lock.namespace=" + UUID.randomUUID();
        try (ChildJvm process = ChildJvm.start(
                ExitingJobProcess.class,
                "--" + url,
                "--" + namespace,
                "--lock.shutdown-timeout=1h",
                "--spring.lifecycle.timeout-per-shutdown-phase=100ms")) {
            process.awaitLine("EXITS"::equals, Duration.ofMinutes(2));
            assertEndsWithoutWaitingForItsLock(process);
        }

        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(LockAutoConfiguration.class, RedisLockAutoConfiguration.class))
                .withPropertyValues(url, namespace)
                .withBean(ExitingJobProcess.Job.class)
                .run(observer -> {
                    ScheduledJobs jobs = observer.getBean(ScheduledJobs.class);
                    JobStatus status = await().atMost(Duration.ofMinutes(2))
                            .until(() -> jobs.status().get(0), read -> read.error() == null);

                    assertThat(status.lastRun())
                            .isNotNull()
                            .extracting(JobRecord::outcome)
                            .isEqualTo(Outcome.DONE);
                });
    }

    @Test
    void leaderDoesNotWaitForItsLockEither() throws IOException {
        try (ChildJvm process = ChildJvm.start(
                ExitingJobProcess.Leader.class,
                "--lock.redis.url=" + redis.uri(),
                "--lock.namespace=" + UUID.randomUUID(),
                "--lock.shutdown-timeout=1h",
                "--lock.election.roles=billing")) {
            process.awaitLine("EXITS"::equals, Duration.ofMinutes(2));
            assertEndsWithoutWaitingForItsLock(process);
        }
    }

    private static void assertEndsWithoutWaitingForItsLock(ChildJvm process) {
        Predicate<String> waits = line -> line.contains("Shutdown waits");
        await().atMost(Duration.ofMinutes(2))
                .until(() -> !process.isAlive() || process.lines().stream().anyMatch(waits));
        assertThat(process.lines()).noneMatch(waits);
    }
}
