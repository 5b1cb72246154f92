package io.distributedlock.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distributedlock.benchmarks.scenario.Options;
import io.distributedlock.benchmarks.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class BenchmarksTests {

    @Test
    void scenariosAreChosenByNameOrPrefix() {
        assertThat(chosen("S3, trial-p*")).containsExactly("S3", "trial-paused-holder");
        assertThat(chosen("")).contains("S1", "trial-failover");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> chosen("S3,trail-*"))
                .withMessageStartingWith("Unknown scenario [trail-*]; choose from [S1, ");
    }

    private static List<String> chosen(String names) {
        Properties properties = new Properties();
        properties.setProperty("bench.scenarios", names);
        return Benchmarks.chosen(Options.from(properties)).stream()
                .map(Scenario::name)
                .toList();
    }

    @Test
    void theHeaderReportsTheDurationOfTheRun() {
        List<String> header = Benchmarks.header(
                Options.from(new Properties()), List.of("Redis 7", "etcd 3"), Duration.ofSeconds(3_725));

        assertThat(header)
                .contains(
                        "Servers: Redis 7, etcd 3",
                        "Rounds: 5 after a warm-up, 0.8 s per adapter",
                        "Took: 62 min 5 s from the first scenario to the last");
    }
}
