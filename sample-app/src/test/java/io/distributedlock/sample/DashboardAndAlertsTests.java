package io.distributedlock.sample;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.observe.internal.LockMetrics;
import io.distributedlock.testserver.ServerPorts;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks the dashboard and the alerts in {@code docs/operations} against a real Prometheus. */
@Tag("topologies")
class DashboardAndAlertsTests {

    private static final Path OPERATIONS = Path.of("../docs/operations");

    @TempDir
    private Path directory;

    @BeforeEach
    void findPrometheus() {
        boolean installed = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(path -> Files.isExecutable(Path.of(path, "prometheus")));
        assumeTrue(installed || "true".equals(System.getenv("CI")), "no prometheus on the PATH");
    }

    @SuppressWarnings("unchecked")
    private static List<Map<String, Object>> alerts() throws IOException {
        Map<String, List<Map<String, List<Map<String, Object>>>>> file =
                new Yaml().load(Files.readString(OPERATIONS.resolve("alerts.yml")));
        return file.get("groups").get(0).get("rules");
    }

    /** Returns the queries with Grafana's variables filled in. */
    private static List<String> dashboardQueries() throws IOException {
        JsonNode dashboard = JsonMapper.shared().readTree(Files.readString(OPERATIONS.resolve("dashboard.json")));
        List<String> queries = new ArrayList<>();
        for (JsonNode target : dashboard.findValues("targets")) {
            target.forEach(query -> queries.add(query.get("expr")
                    .asString()
                    .replace("$job", ".*")
                    .replace("$__rate_interval", "10s")
                    .replace("$__range", "1h")));
        }
        return queries;
    }

    /** Produces data for each meter. */
    private static void useLocks(Instance shop) {
        LockManager locks = shop.context().getBean(LockManager.class);
        LockRequest request = LockRequest.of("order:1").template("order:#{#id}").leaseTime(ofMillis(300));
        try (Lease _ = locks.acquire(request.leaseTime(ofMinutes(1)))) {
            assertThat(locks.acquireAsync(request.waitTime(ofMillis(1)))).failsWithin(ofMinutes(1));
        }
        try (Lease lost = locks.acquire(request.maxHoldTime(ofMillis(250)))) {
            await().atMost(ofMinutes(1)).until(() -> !lost.isHeld());
        }
        shop.context().getBean(LockMetrics.class).bypassed("order:#{#id}");
    }

    @Test
    void queriesWorkWithoutData() throws IOException {
        try (Prometheus prometheus = Prometheus.scraping(ServerPorts.reserve(), directory)) {
            for (String query : dashboardQueries()) {
                int series = query.endsWith("or vector(0)") ? 1 : 0;
                assertThat(prometheus.query(query)).as(query).hasSize(series);
            }
            for (Map<String, Object> alert : alerts()) {
                assertThat(prometheus.query((String) alert.get("expr"))).isEmpty();
            }
        }
    }

    @Test
    void queriesFindTheMetersOfTheSample() throws IOException {
        List<String> empty = dashboardQueries();
        assertThat(empty).hasSizeGreaterThan(10);
        try (Instance shop = Instance.start(directory, "lock.backend=memory");
                Prometheus prometheus = Prometheus.scraping(shop.port(), directory)) {
            await("progress").atMost(ofMinutes(2)).untilAsserted(() -> {
                useLocks(shop);
                empty.removeIf(query -> !prometheus.query(query).isEmpty());
                assertThat(empty).isEmpty();
            });
            for (Map<String, Object> alert : alerts()) {
                boolean fires = !prometheus.query((String) alert.get("expr")).isEmpty();
                assertThat(fires).as("%s", alert).isEqualTo(alert.get("alert").equals("LockLost"));
            }
        }
    }

    @Test
    void alertsFireOnTheirConditions() throws Exception {
        assertPasses(OPERATIONS, "alerts-test.yml");
    }

    @Test
    void panelsOfWaitTimesExcludeStandbys() throws Exception {
        List<String> queries = dashboardQueries().stream()
                .filter(query -> query.contains("lock_acquire_seconds_sum") || query.contains("acquire_seconds_max"))
                .toList();
        assertThat(queries).hasSize(2);
        Files.writeString(directory.resolve("panels.yml"), """
                tests:
                - interval: 1s
                  input_series:
                  - {series: 'lock_acquire_seconds_count{job="a",lock_name="stock",outcome="acquired"}', values: 0+1x60}
                  - {series: 'lock_acquire_seconds_sum{job="a",lock_name="stock",outcome="acquired"}', values: 0+2x60}
                  - {series: 'lock_acquire_seconds_max{job="a",lock_name="stock",outcome="acquired"}', values: 2+0x60}
                  - {series: 'lock_acquire_seconds_count{job="a",lock_name="job",outcome="acquired"}', values: 0+1x60}
                  - {series: 'lock_acquire_seconds_sum{job="a",lock_name="job",outcome="acquired"}', values: 0+32x60}
                  - {series: 'lock_acquire_seconds_max{job="a",lock_name="job",outcome="acquired"}', values: 32+0x60}
                  - {series: 'lock_standby_total{job="a",lock_name="job"}', values: 0+1x60}
                  promql_expr_test:
                  - {expr: 'max(%s)', eval_time: 1m, exp_samples: [{value: 2}]}
                  - {expr: 'max(%s)', eval_time: 1m, exp_samples: [{value: 2}]}
                """.formatted(queries.get(0), queries.get(1)));

        assertPasses(directory, "panels.yml");
    }

    private static void assertPasses(Path folder, String tests) throws Exception {
        Process promtool = new ProcessBuilder("promtool", "test", "rules", tests)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(promtool.waitFor()).as(output).isZero();
    }

    @Test
    void everyAlertHasAnEntryInTheManual() throws IOException {
        String page = Files.readString(OPERATIONS.resolve("../troubleshooting.md"));
        for (Map<String, Object> alert : alerts()) {
            assertThat(page).contains("\n### " + alert.get("alert") + "\n");
        }
    }
}
