package io.distributedlock.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.testserver.RedisServerExtension;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Injects faults into real instances, and checks that the lock and the fence behave as the page says. */
@Tag("faults")
@Tag("nightly") // tests the sample; the integration tests inject such faults for the library
class LaboratoryFaultTests {

    @RegisterExtension
    static final RedisServerExtension REDIS = RedisServerExtension.own();

    @TempDir
    private static Path data;

    private static Instance sample;

    private LabVisitor visitor;

    @BeforeAll
    static void start() {
        sample = Instance.start(data, "lock.backend=redis", "lock.redis.url=" + REDIS.uri());
    }

    @AfterAll
    static void stop() {
        sample.close();
    }

    @BeforeEach
    void visit() throws Exception {
        visitor = new LabVisitor(sample.port());
        visitor.post("/settings", "{\"store\": \"redis\"}");
        visitor.await("grant", _ -> true);
    }

    @AfterEach
    void leave() throws Exception {
        visitor.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis", "jdbc"})
    void theResourceRefusesTheWriteOfAHolderThatWasPaused(String store) throws Exception {
        visitor.post("/settings", "{\"store\": \"" + store + "\"}");
        long now = whenAHolderHasBegun();

        visitor.post("/instances/holder/stall", "");

        JsonNode stalled = visitor.await(now, "instance", event -> is(event, "stalled"));
        String instance = stalled.get("instance").asString();
        JsonNode newer = visitor.await(
                stalled.get("at").asLong(),
                "write",
                event -> !event.get("instance").asString().equals(instance));
        JsonNode refused = visitor.await(
                newer.get("at").asLong(),
                "write",
                event -> event.get("token").asInt() < newer.get("token").asInt());
        assertThat(refused.get("outcome").asString()).as("a stale write").isEqualTo("refused");
        assertThat(refused.get("instance").asString()).isEqualTo(instance);
        assertThat(refused.get("token").asInt()).isLessThan(refused.get("seen").asInt());
        assertThat(visitor.await(now, "lost", _ -> true).get("holder")).isEqualTo(refused.get("holder"));
    }

    @Test
    void theLockOfACrashedHolderGoesToTheNextOneAndTheInstanceComesBack() throws Exception {
        long now = whenAHolderHasBegun();

        visitor.post("/instances/holder/crash", "");

        JsonNode crashed = visitor.await(now, "instance", event -> is(event, "crashed"));
        long then = crashed.get("at").asLong();
        JsonNode next = visitor.await(
                then, "grant", event -> event.get("how").asString().equals("expiry"));
        assertThat(next.get("instance")).isNotEqualTo(crashed.get("instance"));
        visitor.await(
                then,
                "instance",
                event -> is(event, "up") && event.get("instance").equals(crashed.get("instance")));
    }

    @Test
    void aPartitionedHolderStopsByItsOwnClock() throws Exception {
        long now = whenAHolderHasBegun();

        visitor.post("/instances/holder/cut", "");

        JsonNode cut = visitor.await(now, "instance", event -> is(event, "cut"));
        JsonNode lost = visitor.await(now, "lost", _ -> true);
        assertThat(lost.get("instance")).isEqualTo(cut.get("instance"));
        visitor.await(
                cut.get("at").asLong(),
                "grant",
                event -> event.get("how").asString().equals("expiry"));
    }

    @Test
    void aLockThatAPartitionedHolderCannotReleaseExpires() throws Exception {
        long now = whenAHolderHasBegun();
        visitor.post("/instances/holder/cut", "");
        JsonNode cut = visitor.await(now, "instance", event -> is(event, "cut"));

        visitor.post("/settings", "{\"kind\": \"SHARED\"}");

        JsonNode next = visitor.await(cut.get("at").asLong(), "grant", _ -> true);
        assertThat(next.get("how").asString()).isEqualTo("expiry");
        visitor.post("/settings", "{\"kind\": \"EXCLUSIVE\"}");
    }

    @Test
    void thePageLearnsThatTheStoreIsDownAndThatItIsBack() {
        long now = System.currentTimeMillis();
        REDIS.stop();
        JsonNode down = visitor.await(
                now, "settings", event -> !event.get("storeReplies").asBoolean());

        REDIS.start();

        long then = down.get("at").asLong();
        visitor.await(then, "settings", event -> event.get("storeReplies").asBoolean());
        visitor.await(then, "grant", _ -> true);
    }

    @Test
    void anotherStoreIsNotDownWithTheFirst() throws Exception {
        long now = System.currentTimeMillis();
        REDIS.stop();
        visitor.await(now, "settings", event -> !event.get("storeReplies").asBoolean());

        visitor.post("/settings", "{\"store\": \"jdbc\"}");

        JsonNode other = visitor.await(
                now, "settings", event -> event.get("store").asString().equals("jdbc"));
        assertThat(other.get("storeReplies").asBoolean()).isTrue();
        REDIS.start();
    }

    @Test
    void aHundredPagesThatNeverReadAndThenVanishDoNoHarm() throws Exception {
        List<Socket> pages = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            Socket page = new Socket(InetAddress.getLoopbackAddress(), sample.port());
            page.getOutputStream()
                    .write("GET /lab/events HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            pages.add(page);
        }
        visitor.await(System.currentTimeMillis(), "grant", _ -> true);
        await().atMost(Duration.ofMinutes(1)).until(() -> threads() >= 100);

        for (Socket page : pages) {
            page.close();
        }

        visitor.await(System.currentTimeMillis(), "grant", _ -> true);
        await().atMost(Duration.ofMinutes(1)).until(() -> threads() < 10);
    }

    /**
     * Waits until a holder has begun its work, and returns the time. A fault must not hit a holder that is about to
     * release the lock, as all holders do after a change of store.
     */
    private long whenAHolderHasBegun() {
        JsonNode grant = visitor.await(System.currentTimeMillis(), "grant", _ -> true);
        visitor.await(grant.get("at").asLong(), "write", _ -> true);
        return System.currentTimeMillis();
    }

    private static long threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("laboratory-visitor"))
                .count();
    }

    private static boolean is(JsonNode event, String state) {
        return event.get("is").asString().equals(state);
    }
}
