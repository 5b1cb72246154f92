package io.distributedlock.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnOutage;
import io.distributedlock.testserver.PostgresServerExtension;
import io.distributedlock.testserver.RedisServerExtension;
import io.distributedlock.testserver.TcpProxy;
import jakarta.servlet.Filter;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/**
 * A shop with Tomcat's 200 threads gets 80 locked calls a second while its store is unreachable. Prints the latencies.
 */
@Tag("faults")
@Tag("nightly")
@Isolated("Captures the log")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class WebOutageTests {

    private static final Duration OUTAGE = Duration.ofSeconds(Long.getLong("outage.seconds", 25));

    /** The wait time, after the reply timeout of the first request, and time to serve the requests that have queued. */
    private static final Duration UNTIL_KNOWN = Duration.ofSeconds(12);

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.own();

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.own();

    private static final AtomicInteger busyThreads = new AtomicInteger();

    @EnableAutoConfiguration
    @RestController
    static class Shop {

        @GetMapping("/pay/{id}")
        @DistributedLock("order:#{#id}")
        public void pay(@PathVariable long id) {}

        @GetMapping("/refresh")
        @DistributedLock(name = "catalog", onOutage = OnOutage.RUN)
        public void refresh() {}

        @GetMapping("/catalog")
        public void catalog() {}

        @Bean
        Filter countBusyThreads() {
            return (request, response, chain) -> {
                busyThreads.incrementAndGet();
                try {
                    chain.doFilter(request, response);
                } finally {
                    busyThreads.decrementAndGet();
                }
            };
        }
    }

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicLong orders = new AtomicLong();
    private final AtomicLong paid = new AtomicLong();
    private String shop = "";

    @ParameterizedTest
    @CsvSource({"redis, refused", "redis, frozen", "jdbc, refused", "jdbc, frozen"})
    @SuppressWarnings("SystemOut") // the measurement
    void outageLeavesMostThreadsFreeAndWritesFewLines(String backend, String fault) throws IOException {
        String url = backend.equals("redis") ? redis.uri() : postgres.url();
        URI server = URI.create(url.replace("jdbc:", ""));
        ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        try (TcpProxy network = new TcpProxy(server.getPort());
                ConfigurableApplicationContext application =
                        start(backend, url.replace(server.getAuthority(), network.address()))) {
            shop = "http://127.0.0.1:" + application.getEnvironment().getProperty("local.server.port");
            millisOf("/actuator/health/liveness");
            load.scheduleAtFixedRate(this::pay, 0, 12_500, TimeUnit.MICROSECONDS);
            await().atMost(Duration.ofMinutes(1)).until(() -> paid.get() > 200);
            log.start();
            root.addAppender(log);

            long began = System.nanoTime();
            if (fault.equals("refused")) {
                network.goDown();
            } else {
                network.delayReplies(Duration.ofMinutes(10));
            }
            LongSummaryStatistics liveness = new LongSummaryStatistics();
            LongSummaryStatistics catalog = new LongSummaryStatistics();
            LongSummaryStatistics run = new LongSummaryStatistics();
            List<Integer> busy = new ArrayList<>();
            await().pollDelay(UNTIL_KNOWN)
                    .pollInterval(Duration.ofMillis(200))
                    .atMost(OUTAGE.plusMinutes(2))
                    .until(() -> {
                        busy.add(busyThreads.get());
                        liveness.accept(millisOf("/actuator/health/liveness"));
                        catalog.accept(millisOf("/catalog"));
                        run.accept(millisOf("/refresh"));
                        if (run.getCount() % 20 == 0) {
                            get("/actuator/health");
                        }
                        return System.nanoTime() - began > OUTAGE.toNanos();
                    });
            long paidBefore = paid.get();
            long restored = System.nanoTime();
            network.delayReplies(Duration.ZERO);
            network.restore();
            await().pollInterval(Duration.ofMillis(10))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> paid.get() > paidBefore);
            long recovery = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - restored);
            load.shutdownNow();
            root.detachAppender(log);

            List<String> lines = log.list.stream()
                    .flatMap(event -> Stream.concat(
                            Stream.of(event.getFormattedMessage()),
                            Stream.ofNullable(event.getThrowableProxy())
                                    .map(ThrowableProxyUtil::asString)
                                    .flatMap(String::lines)))
                    .toList();
            System.out.printf(
                    "%s %s: liveness at most %d ms, unlocked endpoint %d ms, onOutage = RUN %d ms, busy threads %d, %d log lines, first success after %d ms%n",
                    backend,
                    fault,
                    liveness.getMax(),
                    catalog.getMax(),
                    run.getMax(),
                    busy.stream().mapToInt(count -> count).max().orElseThrow(),
                    lines.size(),
                    recovery);
            assertThat(busy.stream().sorted().toList().get(busy.size() / 2))
                    .as("median of busy threads")
                    .isLessThan(50);
            assertThat(lines).hasSizeLessThan(20).anyMatch(line -> line.contains("has recovered after"));
        } finally {
            load.shutdownNow();
            root.detachAppender(log);
        }
    }

    private static ConfigurableApplicationContext start(String backend, String url) {
        return new SpringApplicationBuilder(Shop.class)
                .run(
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--logging.level.root=info",
                        "--management.endpoint.health.probes.enabled=true",
                        "--management.health.db.enabled=false", // Spring Boot's own check logs a stack trace for each
                        // failure
                        "--spring.autoconfigure.exclude=org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration",
                        "--lock.backend=" + backend,
                        backend.equals("redis") ? "--lock.redis.url=" + url : "--spring.datasource.url=" + url,
                        "--lock.jdbc.initialize-schema=always");
    }

    private CompletableFuture<HttpResponse<Void>> get(String path) {
        return http.sendAsync(
                HttpRequest.newBuilder(URI.create(shop + path)).build(), HttpResponse.BodyHandlers.discarding());
    }

    private void pay() {
        get("/pay/" + orders.incrementAndGet()).thenAccept(reply -> paid.addAndGet(reply.statusCode() == 200 ? 1 : 0));
    }

    private long millisOf(String path) {
        long began = System.nanoTime();
        assertThat(get(path).join().statusCode()).isEqualTo(200);
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
    }
}
