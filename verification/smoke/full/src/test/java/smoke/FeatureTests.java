package smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static smoke.Applications.eventually;

import com.jayway.jsonpath.DocumentContext;
import com.jayway.jsonpath.JsonPath;
import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.adapter.LockManagerProvider;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.fencing.StaleTokenException;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.client.RestClient;

/** One web application with locks in Redis and data in a database. */
@ExtendWith(Applications.class)
class FeatureTests {

    static final InMemorySpanExporter SPANS = InMemorySpanExporter.create();
    static final RestClient HTTP = RestClient.create();

    static ConfigurableApplicationContext shop;
    static LockManager locks;
    static String url;

    @BeforeAll
    static void start() {
        shop = Applications.shop(Beans.class, Work.class)
                .web(WebApplicationType.SERVLET)
                .properties(Applications.redis())
                .properties(Applications.database())
                .properties(
                        "server.port=0",
                        "lock.election.roles=billing",
                        "lock.fencing.jdbc.initialize-schema=always",
                        "management.endpoints.web.exposure.include=health,locks,metrics",
                        "management.endpoint.health.show-details=always",
                        "management.endpoint.locks.access=unrestricted",
                        "management.tracing.sampling.probability=1")
                .run();
        locks = shop.getBean(LockManager.class);
        url = shop.getEnvironment().resolvePlaceholders("http://127.0.0.1:${local.server.port}");
    }

    @AfterAll
    static void stop() {
        if (shop != null) {
            shop.close();
        }
    }

    @Test
    void healthShowsTheStore() {
        eventually().untilAsserted(() -> {
            DocumentContext health = json("/actuator/health/lock");
            assertThat(health.<String>read("status")).isEqualTo("UP");
            assertThat(health.<String>read("details.backend")).contains("Redis at", ":" + Store.REDIS.port());
        });
    }

    @Test
    void healthShowsTheLeader() {
        eventually()
                .untilAsserted(
                        () -> assertThat(json("/actuator/health/leaderElection").<String>read("details.billing"))
                                .isEqualTo("leader"));
    }

    @Test
    void endpointShowsAndReleasesALock() {
        try (Lease lease = locks.acquire(LockRequest.of("shown"))) {
            assertThat(json("/actuator/locks").jsonString()).contains("\"name\":\"shown\"");
            DocumentContext lock = json("/actuator/locks/shown");
            assertThat(lock.read("lockManagers.distributedLockManager.holders[0].fencingToken", Long.class))
                    .isEqualTo(lease.fencingToken());
            assertThat(Instant.parse(lock.read("lockManagers.distributedLockManager.holders[0].since")))
                    .isAfter(Instant.EPOCH);

            HTTP.delete().uri(url + "/actuator/locks/shown").retrieve().toBodilessEntity();

            assertThat(locks.inspect("shown").holders()).isEmpty();
        }
    }

    @Test
    void recordsMetrics() {
        shop.getBean(Orders.class).pay(1);

        eventually().untilAsserted(() -> {
            DocumentContext meter = json("/actuator/metrics/lock.acquire?tag=outcome:acquired");
            assertThat(meter.read("measurements[0].value", Double.class)).isPositive();
            assertThat(meter.jsonString()).contains("order:#{#id}");
        });
    }

    @Test
    void tracesALockedRequest() {
        assertThat(get("/orders/2/payment")).isEqualTo("paid under order:2");

        eventually()
                .untilAsserted(() -> assertThat(SPANS.getFinishedSpanItems())
                        .filteredOn(
                                span -> "order:2".equals(span.getAttributes().get(AttributeKey.stringKey("lock.key"))))
                        .allMatch(span -> span.getParentSpanContext().isValid())
                        .extracting(SpanData::getName)
                        .containsExactlyInAnyOrder("lock.wait", "lock.lease"));
    }

    @Test
    void fenceRejectsAnOlderToken() {
        Work work = shop.getBean(Work.class);
        work.reserve(() -> {});
        // Simulates a write by a later holder.
        int marks = shop.getBean(JdbcTemplate.class)
                .update("update lock_fence set token = ? where resource like '%stock'", Long.MAX_VALUE);
        assertThat(marks).isOne();

        AtomicBoolean ran = new AtomicBoolean();
        assertThatExceptionOfType(StaleTokenException.class).isThrownBy(() -> work.reserve(() -> ran.set(true)));
        assertThat(ran).isFalse();
    }

    @Test
    void shedLockUsesTheSameLocks() {
        Work work = shop.getBean(Work.class);
        AtomicBoolean ran = new AtomicBoolean();
        try (Lease other = locks.acquireAsync(LockRequest.of("invoices")).join()) {
            work.sendInvoices(() -> ran.set(true));
            assertThat(ran).isFalse();
        }

        work.sendInvoices(() -> ran.set(!locks.inspect("invoices").holders().isEmpty()));
        assertThat(ran).isTrue();
    }

    private static String get(String path) {
        return HTTP.get().uri(url + path).retrieve().body(String.class);
    }

    private static DocumentContext json(String path) {
        return JsonPath.parse(get(path));
    }

    @EnableSchedulerLock(defaultLockAtMostFor = "10m")
    static class Beans {

        @Bean
        LockProvider lockProvider(LockManager locks) {
            return new LockManagerProvider(locks);
        }

        @Bean
        SpanProcessor recordedSpans() {
            return SimpleSpanProcessor.create(SPANS);
        }
    }

    static class Work {

        @Transactional
        @DistributedLock(name = "stock", guarantee = Guarantee.CORRECTNESS)
        public void reserve(Runnable work) {
            work.run();
        }

        @SchedulerLock(name = "invoices")
        public void sendInvoices(Runnable work) {
            work.run();
        }
    }
}
