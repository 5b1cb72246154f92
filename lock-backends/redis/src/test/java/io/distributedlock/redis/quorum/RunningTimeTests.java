package io.distributedlock.redis.quorum;

import static io.distributedlock.redis.TestClaims.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distributedlock.redis.ClosingTests;
import io.distributedlock.redis.Redis;
import io.distributedlock.testserver.RedisServerExtension;
import io.lettuce.core.ScriptOutputType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes whose machines have just booted: their clocks are set while Redis is already running. */
@Tag("topologies")
class RunningTimeTests extends ClosingTests {

    private static final Duration LONGEST_LEASE = Duration.ofSeconds(4);

    /** libfaketime, which shifts a process's clock by the offset in a file. */
    private static final Optional<Path> LIBRARY = Stream.of("x86_64-linux-gnu", "aarch64-linux-gnu")
            .map(machine -> Path.of("/usr/lib", machine, "faketime/libfaketime.so.1"))
            .filter(Files::exists)
            .findFirst();

    private static final Path CLOCK = Path.of(System.getProperty("java.io.tmpdir"), "clock-" + UUID.randomUUID());

    @RegisterExtension
    static final RedisServerExtension FIRST = withClock();

    @RegisterExtension
    static final RedisServerExtension SECOND = withClock();

    @RegisterExtension
    static final RedisServerExtension THIRD = withClock();

    private final List<Redis> nodes = new ArrayList<>();

    /** Uses the embedded Redis: other builds may have an allocator that reads the clock before libfaketime is ready. */
    private static RedisServerExtension withClock() {
        return RedisServerExtension.embedded()
                .environment(LIBRARY.map(library -> Map.of(
                                "LD_PRELOAD",
                                library.toString(),
                                "FAKETIME_TIMESTAMP_FILE",
                                CLOCK.toString(),
                                "FAKETIME_NO_CACHE",
                                "1",
                                "FAKETIME_DONT_FAKE_MONOTONIC",
                                "1"))
                        .orElse(Map.of()));
    }

    @BeforeEach
    void startNodes() throws IOException {
        assumeTrue(
                LIBRARY.isPresent(), "There is no libfaketime to set the clocks of servers: apt-get install faketime");
        setClocks("-60s");
        for (RedisServerExtension server : List.of(FIRST, SECOND, THIRD)) {
            server.restart();
            nodes.add(closedAfterTheTest(
                    nodes.isEmpty() ? new Redis(server.uri()) : nodes.get(0).at(server.uri())));
        }
    }

    @AfterAll
    static void removeClock() throws IOException {
        Files.deleteIfExists(CLOCK);
    }

    private static void setClocks(String difference) throws IOException {
        Files.writeString(CLOCK, difference);
    }

    private RedisQuorumLockBackend instance() {
        return instance(LONGEST_LEASE);
    }

    private RedisQuorumLockBackend instance(Duration maxLeaseTime) {
        return closedAfterTheTest(RedisQuorumLockBackend.builder(
                        nodes.stream().map(node -> node.uri).toList())
                .namespace(nodes.get(0).namespace)
                .maxLeaseTime(maxLeaseTime)
                .build());
    }

    private static boolean votes(RedisQuorumLockBackend instance) {
        return instance.acquire(claim("a", Duration.ofSeconds(1), Duration.ZERO))
                .handle((_, failure) -> failure == null)
                .join();
    }

    @Test
    void aClockThatIsSetAfterTheStartDoesNotLetANodeVoteAtOnce() throws IOException {
        setClocks("+0s");
        assertThat(nodes)
                .allSatisfy(node ->
                        assertThat(node.commands().info("server")).containsPattern("uptime_in_seconds:[56]\\d"));

        RedisQuorumLockBackend first = instance();

        assertThat(votes(first)).isFalse();
        await().until(() -> votes(first));
        assertThat(votes(instance())).as("the first one has left a note").isTrue();
    }

    @Test
    void aClockThatIsSetBackDoesNotKeepANodeOut() throws IOException {
        setClocks("-3600s");

        RedisQuorumLockBackend instance = instance();

        await().until(() -> votes(instance));
    }

    @Test
    void aNodeThatHasWorkedForLongEnoughVotesAtOnce() {
        Duration maxLeaseTime = Duration.ofSeconds(1); // the least, because a busy machine has little CPU time to give
        for (Redis node : nodes) {
            while (RunningTime.cpuTime(node.commands().info()).compareTo(maxLeaseTime) <= 0) {
                node.commands().eval("for i = 1, 1e7 do local x = i * i end", ScriptOutputType.STATUS);
            }
        }

        // Needs a majority's votes like an acquire, but no token within a third of this short time.
        assertThat(instance(maxLeaseTime).inspect("a").join().holders()).isEmpty();
    }
}
