package io.distributedlock.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.support.Alarms;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionProofTests {

    /** An arbitrary value: nanoTime readings may be negative and may overflow. */
    private final long t0 = Long.MAX_VALUE - 1_000_000_000L;

    private final SessionProof proof = new SessionProof();

    @Test
    void aProofCountsFromTheLatestRequestThatGotAReply() {
        proof.replied(7, 7, t0);
        proof.replied(7, 7, t0 + 5);
        proof.replied(7, 7, t0 + 3);

        assertThat(proof.of(7)).isEqualTo(OptionalLong.of(t0 + 5));
    }

    @Test
    void aProofSaysNothingAboutAnotherSession() {
        proof.replied(7, 7, t0);

        assertThat(proof.of(8)).isEmpty();
    }

    @Test
    void aReplyInAnotherSessionIsNoProof() {
        proof.replied(7, 8, t0);
        assertThat(proof.of(7)).isEmpty();
        assertThat(proof.of(8)).isEmpty();

        proof.replied(0, 8, t0);
        assertThat(proof.of(8)).isEmpty();

        proof.replied(0, 0, t0);
        assertThat(proof.of(0)).isEmpty();
    }

    @Test
    void aNewSessionNeedsANewProof() {
        proof.replied(7, 7, t0);
        proof.replied(8, 8, t0 - 5);

        assertThat(proof.of(8)).isEqualTo(OptionalLong.of(t0 - 5));
        assertThat(proof.of(7)).isEmpty();
    }

    @Test
    void aProofCountsForTwoThirdsOfTheSession() {
        assertThat(SessionProof.worth(Duration.ofSeconds(9))).isEqualTo(Duration.ofSeconds(6));
    }

    @Test
    void theReplyOfAMajorityProvesTheSessionAndAnyOtherDoesNot(@TempDir Path directory) throws Exception {
        ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        try (LocalZooKeeper server = new LocalZooKeeper(directory, 1000).start();
                ApplicationClient client = ApplicationClient.started(server.address(), "")) {
            client.curator().blockUntilConnected();
            Connection connection = Connection.ofTheApplication(client.curator());
            Requests requests =
                    new Requests(connection, new Gate(connection, new Alarms(thread, System::nanoTime)), proof, thread);

            BackendCalls.get(requests.children("/"));
            BackendCalls.get(requests.sync("/"));
            assertThat(proof.of(connection.sessionId())).isEmpty();
            long before = System.nanoTime();
            BackendCalls.get(requests.confirm("/locks"));
            assertThat(proof.of(connection.sessionId()).orElseThrow() - before).isNotNegative();
        } finally {
            thread.shutdownNow();
        }
    }
}
