package io.distributedlock.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.function.LongFunction;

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
        assertThat(simulation.apply(seed).history.fingerprint())
                .as("seed %d", seed)
                .isEqualTo(simulation.apply(seed).history.fingerprint());
    }
}
