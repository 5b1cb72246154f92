package io.distributedlock.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.SubstituteLogger;

/**
 * Runs the seeds of one simulation.
 *
 * @param command the Maven command that runs them, for the failure message
 */
record Seeds(LongFunction<Simulation> simulation, String command) {

    /** Runs {@code simulation.seeds} seeds, starting with {@code simulation.first}. */
    void check(long defaultCount) {
        long first = Long.getLong("simulation.first", 0);
        long count = Long.getLong("simulation.seeds", defaultCount);
        for (long seed = first; seed < first + count; seed++) {
            Simulation run = simulation.apply(seed);
            String report = run.history.report().orElse("");
            if (!report.isEmpty()) {
                fail(
                        "Seed %d, at %s%n%s%nTo replay it: %s \"-Dsimulation.first=%d\" \"-Dsimulation.seeds=1\"",
                        seed, report, run.scenario, command, seed);
            }
        }
    }

    void checkIsRepeatable(long seed) {
        // While a concurrent test initializes SLF4J, debug logging seems to be on, and the engine looks up holders for
        // it.
        await().pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .until(() -> !(LoggerFactory.getLogger("io.distributedlock") instanceof SubstituteLogger));
        List<String> first = simulation.apply(seed).history.lines();
        List<String> second = simulation.apply(seed).history.lines();
        for (int i = 0; i < Math.min(first.size(), second.size()); i++) {
            assertThat(second.get(i)).as("event %d of seed %d", i, seed).isEqualTo(first.get(i));
        }
        assertThat(second).hasSameSizeAs(first);
    }
}
