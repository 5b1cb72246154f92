package io.distributedlock.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.support.Alarms;
import io.distributedlock.zookeeper.SessionProof.Contact;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionProofTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** An arbitrary value: nanoTime readings may be negative and may overflow. */
    private final long t0 = Long.MAX_VALUE - 1_000_000_000L;

    private final SessionProof proof = new SessionProof();

    @Test
    void aProofCountsFromTheLatestRequestThatGotAReply() {
        wrote(7, 7, t0);
        wrote(7, 7, t0 + 5);
        wrote(7, 7, t0 + 3);

        assertThat(proof.of(7)).isEqualTo(OptionalLong.of(t0 + 5));
    }

    @Test
    void aProofSaysNothingAboutAnotherSession() {
        wrote(7, 7, t0);

        assertThat(proof.of(8)).isEmpty();
    }

    @Test
    void aReplyInAnotherSessionIsNoProof() {
        wrote(7, 8, t0);
        assertThat(proof.of(7)).isEmpty();
        assertThat(proof.of(8)).isEmpty();

        wrote(0, 8, t0);
        assertThat(proof.of(8)).isEmpty();

        wrote(0, 0, t0);
        assertThat(proof.of(0)).isEmpty();
    }

    @Test
    void aNewSessionNeedsANewProof() {
        wrote(7, 7, t0);
        wrote(8, 8, t0 - 5);

        assertThat(proof.of(8)).isEqualTo(OptionalLong.of(t0 - 5));
        assertThat(proof.of(7)).isEmpty();
    }

    @Test
    void aProofCountsForTwoThirdsOfTheSession() {
        assertThat(SessionProof.worth(Duration.ofSeconds(9))).isEqualTo(Duration.ofSeconds(6));
    }

    @Test
    void aClientThatStaysInContactGetsItsWholeLease() {
        readEachSecond(0, 60);
        wrote(7, 7, at(61));

        assertThat(leaseStart(20, 0)).isEqualTo(at(61));
    }

    @Test
    void afterASilenceTheLeaseAndItsLockDelayEndOneTimeoutAfterTheLastContact() {
        readEachSecond(0, 60);
        wrote(7, 7, at(89));

        assertThat(leaseStart(20, 0)).isEqualTo(at(90 - 20));
        assertThat(leaseStart(13, 10)).isEqualTo(at(90 - 23));
        assertThat(leaseStart(1, 0)).isEqualTo(at(89));
    }

    @Test
    void aContactCountsOnceAWriteWasSentAQuarterOfTheTimeoutAfterItsReply() {
        wrote(7, 7, at(0));
        proof.replied(7, 7, TIMEOUT, new Contact(at(15), at(18), false));

        wrote(7, 7, at(25));
        assertThat(leaseStart(20, 0)).isEqualTo(at(10));
        readEachSecond(26, 26);
        assertThat(leaseStart(20, 0)).isEqualTo(at(10));
        wrote(7, 7, at(27));
        assertThat(leaseStart(20, 0)).isEqualTo(at(25));
    }

    @Test
    void aNewConnectionCountsAsAnExtensionOnceAWriteIsConfirmed() {
        wrote(7, 7, at(0));
        proof.connectsAfter(at(24));
        proof.connectsAfter(at(1));
        assertThat(leaseStart(20, 0)).isEqualTo(at(0));

        wrote(7, 7, at(25));

        assertThat(leaseStart(20, 0)).isEqualTo(at(25));
    }

    @Test
    void aSilenceBeforeTheFirstRequestOfASessionCounts() {
        proof.connectsAfter(at(0));
        wrote(7, 7, at(29));

        assertThat(leaseStart(20, 0)).isEqualTo(at(10));
    }

    @Test
    void aLongLockDelayDoesNotUseUpTheLeaseOfAClientThatStaysInContact() {
        readEachSecond(0, 60);
        wrote(7, 7, at(61));

        assertThat(leaseStart(4, 24)).isEqualTo(at(61));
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

    private void wrote(long sessionBefore, long sessionAfter, long sent) {
        proof.replied(sessionBefore, sessionAfter, TIMEOUT, new Contact(sent, sent, true));
    }

    private void readEachSecond(int from, int to) {
        for (int second = from; second <= to; second++) {
            proof.replied(7, 7, TIMEOUT, new Contact(at(second), at(second), false));
        }
    }

    private long leaseStart(int leaseSeconds, int delaySeconds) {
        return proof.leaseStart(7, Duration.ofSeconds(leaseSeconds), Duration.ofSeconds(delaySeconds), TIMEOUT)
                .orElseThrow();
    }

    private long at(int second) {
        return t0 + Duration.ofSeconds(second).toNanos();
    }
}
