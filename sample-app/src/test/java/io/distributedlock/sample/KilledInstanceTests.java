package io.distributedlock.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.testserver.ServerPorts;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first instance hosts the shared lock store and database, and is killed in the middle of a payment. */
@Tag("faults")
@Tag("nightly") // tests the sample; the integration tests inject such faults for the library
@Timeout(value = 10, unit = TimeUnit.MINUTES) // starts three instances
class KilledInstanceTests {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    private Path data;

    @ParameterizedTest
    @ValueSource(strings = {"zookeeper", "redis"})
    void theOtherCarriesOnAndTheKilledOneMayComeBack(String backend) throws Exception {
        String[] properties = {
            "lock.backend=" + backend, "lock.lease-time=8s", "lock.zookeeper.session-timeout=8s",
        };
        int port = ServerPorts.reserve();
        Shopper atTheFirst = new Shopper(port);
        Process first = startProcess(port, properties);
        try (Instance second = startWhenOpen(atTheFirst, properties)) {
            Shopper atTheSecond = new Shopper(second.port());
            LockManager locks = second.context().getBean(LockManager.class);
            CompletableFuture<HttpResponse<String>> never = atTheFirst.postLater("/orders/1/pay?takes=10m");
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> !locks.inspect("order:1").holders().isEmpty());

            first.destroyForcibly().waitFor();

            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> atTheSecond.post("/orders/1/pay").statusCode() == 200);
            await().until(never::isDone);
            assertThat(never).isCompletedExceptionally();
            assertThat(atTheSecond.get("/orders/1").get("payments").asInt()).isEqualTo(1);

            first = startProcess(port, properties);
            awaitOpen(atTheFirst);
            try (Lease busy = locks.acquire(LockRequest.of("order:2"))) {
                assertThat(atTheFirst.post("/orders/2/pay").statusCode()).isEqualTo(409);
                assertThat(busy.isHeld()).isTrue();
            }
            assertThat(atTheFirst.post("/orders/2/pay").statusCode()).isEqualTo(200);
            // Kill it before closing the second instance, which now hosts the database. The last session must end
            // cleanly, or the database is still closing and writing while the directory is deleted.
            first.destroyForcibly().waitFor();
        } finally {
            first.destroyForcibly().waitFor();
        }
    }

    @Test
    void theOtherResumesTheJobFromItsCheckpoint() throws Exception {
        String session = "lock.zookeeper.session-timeout=8s";
        String cron = "sample.reminder-cron=*/20 * * * * *";
        int port = ServerPorts.reserve();
        Shopper atTheFirst = new Shopper(port);
        Process first = startProcess(port, session, cron, "sample.reminder-takes=6s");
        try {
            awaitOpen(atTheFirst);
            String checkpoint = await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> checkpoint(atTheFirst), text -> !text.isEmpty());
            try (Instance second =
                    startWhenOpen(atTheFirst, session, onlyDueAt(checkpoint), "sample.reminder-takes=1s")) {
                Shopper atTheSecond = new Shopper(second.port());

                first.destroyForcibly().waitFor();

                String successor = "0"; // an instance is named after its server.port setting
                List<String> senders = await().atMost(TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> reminders(atTheSecond), by -> by.contains(successor));
                assertThat(senders).as("no reminder is sent again").containsExactly(String.valueOf(port), successor);
            }
        } finally {
            first.destroyForcibly().waitFor();
        }
    }

    private static String checkpoint(Shopper shopper) throws Exception {
        return shopper.get("/actuator/locks/reminders")
                .at("/lockManagers/distributedLockManager/note/text")
                .asString("");
    }

    /**
     * Returns a schedule whose latest due time stays that of the interrupted run, however slowly the instance starts.
     */
    private static String onlyDueAt(String checkpoint) {
        ZonedDateTime due =
                Instant.parse(checkpoint.substring(0, checkpoint.indexOf(' '))).atZone(ZoneId.systemDefault());
        return "sample.reminder-cron=%d %d %d * * *".formatted(due.getSecond(), due.getMinute(), due.getHour());
    }

    /** Returns the instances that sent reminders, in the order of their work. */
    private static List<String> reminders(Shopper shopper) throws Exception {
        return shopper.get("/orders")
                .valueStream()
                .map(order -> order.path("remindedBy").asString(""))
                .filter(instance -> !instance.isEmpty())
                .distinct()
                .toList();
    }

    private Instance startWhenOpen(Shopper shopper, String... properties) {
        awaitOpen(shopper);
        return Instance.start(data, properties);
    }

    private static void awaitOpen(Shopper shopper) {
        await().atMost(START_TIMEOUT)
                .ignoreExceptions()
                .until(() -> !shopper.get("/orders").isEmpty());
    }

    private Process startProcess(int port, String... properties) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Duser.language=en",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                SampleApplication.class.getName()));
        command.addAll(Instance.arguments(data, properties));
        command.add("--server.port=" + port);
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(data.resolve("first.log").toFile())
                .start();
    }
}
