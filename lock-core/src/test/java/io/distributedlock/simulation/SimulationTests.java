package io.distributedlock.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** The simulation on the model of a database. */
class SimulationTests {

    private static final Seeds SEEDS = new Seeds(Simulation::run, "./mvnw -pl lock-core test -Dtest=SimulationTests");

    private final Logger log = (Logger) LoggerFactory.getLogger("io.distributedlock");
    private final Level level = log.getLevel();

    @BeforeEach
    void silenceWarningsAboutLostLocks() {
        log.setLevel(Level.ERROR);
    }

    @AfterEach
    void restoreTheLog() {
        log.setLevel(level);
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS) // any number of seeds
    void noSeedViolatesAnInvariant() {
        SEEDS.check(20);
    }

    /** Its first round failed with an expired grant, and the second met a claim that the first had left behind. */
    @Test
    void groupIsNotRefusedByItsOwnClaimDuringACpuShortage() {
        assertThat(Simulation.run(1394001263).history.report()).isEmpty();
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        LongStream.range(0, 10).forEach(SEEDS::checkIsRepeatable);
    }

    @Test
    void runsHaveGrantsFaultsAndNotes() {
        assertThat(LongStream.range(0, 10)
                        .mapToObj(seed -> Simulation.run(seed).history)
                        .toList())
                .allMatch(history -> history.count("GRANT") > 0)
                .anyMatch(history -> history.count("FAULT") > 0)
                .anyMatch(history -> history.count("writes a batch") > 0)
                .anyMatch(history -> history.count("leaves a note") > 0);
    }
}
