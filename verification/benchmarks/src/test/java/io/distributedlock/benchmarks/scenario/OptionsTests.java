package io.distributedlock.benchmarks.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class OptionsTests {

    private final Properties properties = new Properties();

    @Test
    void measuresEverythingByDefault() {
        properties.setProperty("bench.scenarios", "");

        assertThat(Options.from(properties))
                .isEqualTo(new Options(
                        List.of(),
                        List.of(),
                        5,
                        0.8,
                        Duration.ZERO,
                        Path.of("verification", "benchmarks", "target", "performance")));
    }

    @Test
    void measuresWhatIsNamed() {
        properties.setProperty("bench.scenarios", "S1, S3");
        properties.setProperty("bench.adapters", "ours-redis");
        properties.setProperty("bench.rounds", "2");
        properties.setProperty("bench.seconds", "0.5");
        properties.setProperty("bench.network", "200us");

        assertThat(Options.from(properties))
                .isEqualTo(new Options(
                        List.of("S1", "S3"),
                        List.of("ours-redis"),
                        2,
                        0.5,
                        Duration.ofNanos(200_000),
                        Path.of("verification", "benchmarks", "target", "performance")));
    }

    @Test
    void invalidValuesAreRejected() {
        properties.setProperty("bench.rounds", "0");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Options.from(properties))
                .withMessage("bench.rounds must be greater than 0, but was 0");

        properties.setProperty("bench.rounds", "many");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Options.from(properties))
                .withMessage("bench.rounds must be a number, but was 'many'");

        properties.setProperty("bench.rounds", "0.5");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Options.from(properties))
                .withMessage("bench.rounds must be a whole number, but was 0.5");

        properties.setProperty("bench.rounds", "");
        properties.setProperty("bench.network", "far");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Options.from(properties))
                .withMessage("bench.network must be a duration such as 200us, but was 'far'");

        properties.setProperty("bench.network", "-1us");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Options.from(properties))
                .withMessage("bench.network must not be negative, but was -1us");
    }
}
