package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.ScheduledLock;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.json.JsonContent;

/** A complete application on a real web server. */
@SpringBootTest(
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {
            "spring.application.name=shop",
            "spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration,"
                    + "org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration,"
                    + "org.springframework.boot.mongodb.autoconfigure.MongoAutoConfiguration",
            "server.address=127.0.0.1",
            "lock.backend=memory",
            "management.endpoints.web.exposure.include=*",
            "management.endpoint.health.show-details=always",
            "management.endpoint.health.show-components=always"
        })
class ActuatorHttpTests {

    private final HttpClient http = HttpClient.newHttpClient();
    private final LockManager manager;
    private final int port;
    private Lease lease;

    ActuatorHttpTests(@Autowired LockManager manager, @LocalServerPort int port) {
        this.manager = manager;
        this.port = port;
    }

    @BeforeEach
    void lock() {
        lease = manager.acquire(LockRequest.of("files/a b/7").template("files/#{#path}"));
    }

    @AfterEach
    void unlock() {
        lease.close();
    }

    @Test
    void endpointShowsTheLeasesOfThisInstance() throws Exception {
        JsonContent leases = get("/actuator/locks");

        String first = "$.lockManagers.distributedLockManager.leases[0].";
        assertThat(leases).extractingPath("$.lockManagers.*.leases.length()").isEqualTo(List.of(1));
        assertThat(leases).extractingPath(first + "name").isEqualTo("files/a b/7");
        assertThat(leases).extractingPath(first + "template").isEqualTo("files/#{#path}");
        assertThat(leases).extractingPath(first + "holder").isEqualTo(lease.holder());
        assertThat(leases).extractingPath(first + "fencingToken").isEqualTo(lease.fencingToken());
        assertThat(leases).extractingPath(first + "mode").isEqualTo("EXCLUSIVE");
        assertThat(leases).extractingPath(first + "since").asString().matches("20..-.*Z");
        assertThat(leases).extractingPath(first + "remaining").asString().startsWith("PT");
        assertThat(leases)
                .extractingPath(first + "thread")
                .isEqualTo(Thread.currentThread().getName());
    }

    @Test
    void endpointShowsScheduledJobs() throws Exception {
        JsonContent locks = get("/actuator/locks");

        assertThat(locks).extractingPath("$.jobs.length()").isEqualTo(1);
        assertThat(locks).extractingPath("$.jobs[0].method").asString().endsWith("Shop.report()");
        assertThat(locks).extractingPath("$.jobs[0].lock").isEqualTo("nightly-report");
        assertThat(locks).extractingPath("$.jobs[0].schedule").isEqualTo("0 0 2 * * * UTC");
        assertThat(locks).extractingPath("$.jobs[0].nextDue").asString().endsWith("T02:00:00Z");
        assertThat(locks).extractingPath("$.jobs[0].overdue").isEqualTo(false);
        assertThat(get("/actuator/metrics/lock.job.overdue"))
                .extractingPath("$.measurements[0].value")
                .isEqualTo(0.0);
    }

    @Test
    void endpointShowsTheNoteOfALock() throws Exception {
        lease.leaveNote("page 7");

        assertThat(get("/actuator/locks/files/a%20b/7"))
                .extractingPath("$.lockManagers.distributedLockManager.note.text")
                .isEqualTo("page 7");
    }

    @Test
    void endpointShowsALockWithSlashesInItsName() throws Exception {
        JsonContent lock = get("/actuator/locks/files/a%20b/7");

        String stored = "$.lockManagers.distributedLockManager.";
        assertThat(lock).extractingPath("$.name").isEqualTo("files/a b/7");
        assertThat(lock).extractingPath(stored + "holders.length()").isEqualTo(1);
        assertThat(lock).extractingPath(stored + "holders[0].fencingToken").isEqualTo(lease.fencingToken());
        assertThat(lock).extractingPath(stored + "holders[0].since").asString().matches("20..-.*Z");
        assertThat(lock).extractingPath(stored + "holders[0].info.application").isEqualTo("shop");
        assertThat(lock)
                .extractingPath(stored + "holders[0].info.instance")
                .asString()
                .endsWith(":" + ProcessHandle.current().pid());
        assertThat(lock)
                .extractingPath(stored + "holders[0].info.thread")
                .isEqualTo(Thread.currentThread().getName());
        assertThat(lock).extractingPath(stored + "waiters").asArray().isEmpty();
        assertThat(lock).doesNotHavePath(stored + "error");
    }

    @Test
    void endpointShowsAFreeLock() throws Exception {
        JsonContent lock = get("/actuator/locks/free");

        assertThat(lock)
                .extractingPath("$.lockManagers.distributedLockManager.holders")
                .asArray()
                .isEmpty();
    }

    @Test
    void endpointRepliesBadRequestToAnInvalidLockName() throws Exception {
        for (int length : new int[] {513, 7_000}) { // Tomcat itself refuses a request of more than 8 KB
            assertThat(send("GET", "/actuator/locks/" + "a".repeat(length)).statusCode())
                    .isEqualTo(400);
        }
    }

    @Test
    void endpointIsReadOnlyByDefault() throws Exception {
        assertThat(send("DELETE", "/actuator/locks/files/a%20b/7").statusCode()).isEqualTo(405);
        assertThat(send("POST", "/actuator/locks").statusCode()).isEqualTo(405);
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    void lockHealthIsNotPartOfLivenessOrReadiness() throws Exception {
        assertThat(get("/actuator/health"))
                .extractingPath("$.components.lock.details.backend")
                .isEqualTo("memory of this JVM");
        assertThat(get("/actuator/health/lock")).extractingPath("$.status").isEqualTo("UP");
        assertThat(get("/actuator/health/liveness")).doesNotHavePath("$.components.lock");
        assertThat(get("/actuator/health/readiness")).doesNotHavePath("$.components.lock");
    }

    @Test
    void metersAreVisible() throws Exception {
        assertThat(get("/actuator/metrics/lock.held"))
                .extractingPath("$.measurements[0].value")
                .isEqualTo(1.0);
        assertThat(get("/actuator/metrics/lock.acquire").getJson()).contains("files/#{#path}");
    }

    private JsonContent get(String path) throws IOException, InterruptedException {
        HttpResponse<String> response = send("GET", path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new JsonContent(response.body());
    }

    private HttpResponse<String> send(String method, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Shop {

        @Scheduled(cron = "0 0 2 * * *", zone = "UTC")
        @ScheduledLock("nightly-report")
        public void report() {}
    }
}
