package io.distributedlock.testserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("topologies")
class ZooKeeperEnsembleExtensionTests {

    @RegisterExtension
    static final ZooKeeperEnsembleExtension ensemble = new ZooKeeperEnsembleExtension(3);

    @Test
    void anEnsembleSurvivesTheLossOfOneMember() throws Exception {
        assertThat(ensemble.connectString().split(",")).hasSize(3);

        ensemble.kill(0);

        assertThat(Wire.ask(ensemble.connectString(0), "srvr")).contains("Exception");
        await("progress")
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(Wire.ask(ensemble.connectString(1), "srvr")
                                + Wire.ask(ensemble.connectString(2), "srvr"))
                        .contains("Mode: leader")
                        .contains("Mode: follower"));
        ensemble.start(0);
        await("progress")
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(Wire.ask(ensemble.connectString(0), "srvr")).contains("Mode: follower"));
    }
}
