package io.distributedlock.internal.job.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;

/**
 * Runs the job code on real engines in virtual time. {@link Ledger} has the invariants, {@link Simulation} the faults.
 */
@Isolated("changes a log level")
class JobSimulationTests {

    private static final long FIRST = Long.getLong("simulation.first", 0);
    private static final long SEEDS = Long.getLong("simulation.seeds", 15);
    private static final String LOGGER = "io.distributedlock";

    private final LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());
    private @Nullable LogLevel level;

    @BeforeEach
    void silenceWarningsAboutFaults() {
        LoggerConfiguration logger = logging.getLoggerConfiguration(LOGGER);
        level = logger == null ? null : logger.getConfiguredLevel();
        logging.setLogLevel(LOGGER, LogLevel.ERROR);
    }

    @AfterEach
    void restoreTheLog() {
        logging.setLogLevel(LOGGER, level);
    }

    @ParameterizedTest(name = "takeOver = {0}")
    @ValueSource(booleans = {true, false})
    @Timeout(value = 1, unit = TimeUnit.DAYS) // any number of seeds
    void noSeedViolatesAnInvariant(boolean takesOver) {
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            World run = Simulation.run(seed, takesOver);
            if (!run.violations.isEmpty()) {
                fail(
                        "Seed %d: %s%n%s%nTo replay it: ./mvnw -pl lock-spring-boot-autoconfigure -am test"
                                + " -Dtest=JobSimulationTests \"-Dsimulation.first=%d\" \"-Dsimulation.seeds=1\"",
                        seed, run.violations.get(0), String.join("\n", run.history), seed);
            }
        }
    }

    @Test
    void busyInstancesDoNotTakeTurnsAtWaitingForTheLocksOfACrashedRun() {
        assertThat(Simulation.run(680_003_117, true).violations).isEmpty();
    }

    @Test
    void theSameSeedGivesTheSameEventfulRun() {
        List<String> history = historyOfSomeSeeds();

        assertThat(historyOfSomeSeeds()).isEqualTo(history);
        assertThat(String.join("\n", history))
                .contains("crashes", "pauses", "shuts down", "loses token", "continues at page", "record failed");
    }

    private static List<String> historyOfSomeSeeds() {
        return LongStream.range(0, 10)
                .mapToObj(seed -> Simulation.run(seed, true))
                .flatMap(run -> run.history.stream())
                .toList();
    }
}
