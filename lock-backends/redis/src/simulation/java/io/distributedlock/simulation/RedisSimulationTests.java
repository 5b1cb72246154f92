package io.distributedlock.simulation;

import io.distributedlock.testserver.RedisServerExtension;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The simulation with the real Redis backends and scripts. */
class RedisSimulationTests {

    private static final String COMMAND = "./mvnw -pl lock-backends/redis -am test \"-Dtest=RedisSimulationTests#%s\"";

    @RegisterExtension
    static final RedisServerExtension REDIS = RedisServerExtension.own();

    private final Seeds oneServer = new Seeds(this::runOnOneServer, COMMAND.formatted("oneServer"));
    private final Seeds quorum = new Seeds(this::runOnQuorum, COMMAND.formatted("quorum"));
    private ScriptRunner runner;

    @BeforeEach
    void connect() throws IOException {
        runner = new ScriptRunner(REDIS.uri());
    }

    @AfterEach
    void disconnect() throws IOException {
        runner.close();
    }

    private Simulation runOnOneServer(long seed) {
        return Simulation.run(seed, RedisStore::scenario, simulation -> new RedisStore(simulation, runner));
    }

    private Simulation runOnQuorum(long seed) {
        return Simulation.run(seed, QuorumStore::scenario, simulation -> new QuorumStore(simulation, runner));
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS) // any number of seeds
    void oneServer() {
        oneServer.check(30);
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS) // any number of seeds
    void quorum() {
        quorum.check(12);
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        LongStream.range(0, 2).forEach(oneServer::checkIsRepeatable);
        quorum.checkIsRepeatable(0);
    }
}
