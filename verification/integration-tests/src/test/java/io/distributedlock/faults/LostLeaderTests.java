package io.distributedlock.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.RedisServerExtension;
import io.distributedlock.testserver.Signal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Three instances compete for one role, and repeatedly lose their leader. */
@Tag("faults")
@SuppressWarnings("SystemOut") // also reports measurements
class LostLeaderTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.own();

    private static final int ROUNDS = Integer.getInteger("leader.rounds", 5);
    private static final Duration LEASE = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    @TempDir
    private Path directory;

    private final List<ChildJvm> instances = new ArrayList<>();
    private Duration longest = Duration.ZERO;

    @BeforeEach
    void startAll() throws IOException {
        for (int i = 0; i < 3; i++) {
            instances.add(start());
        }
    }

    private ChildJvm start() throws IOException {
        ChildJvm instance = ChildJvm.start(
                LeaderProcess.class, redis.uri(), directory.resolve("resource").toString(), LEASE.toString());
        instance.awaitLine("READY"::equals, TIMEOUT);
        return instance;
    }

    @AfterEach
    void endAll() {
        instances.forEach(ChildJvm::close);
        System.out.printf("%d rounds, the next leader wrote after %d ms at the latest%n", ROUNDS, longest.toMillis());
    }

    @Test
    void killedLeaderIsReplaced() throws IOException {
        long token = leader(0).token;
        for (int round = 0; round < ROUNDS; round++) {
            Leader lost = leader(token);
            instances.remove(lost.instance);
            lost.instance.send(Signal.KILL);
            token = follow(lost);
            lost.instance.close();
            instances.add(start());
        }
    }

    @Test
    void pausedLeaderIsReplacedAndWritesNothingAfterwards() {
        long token = leader(0).token;
        for (int round = 0; round < ROUNDS; round++) {
            Leader lost = leader(token);
            lost.instance.send(Signal.STOP);
            token = follow(lost);
            lost.instance.send(Signal.CONT);
            lost.instance.awaitLine(("REVOKED " + lost.token)::equals, TIMEOUT);
        }
    }

    private record Leader(ChildJvm instance, long token) {}

    /** Waits for a leader that writes with at least this token. */
    private Leader leader(long least) {
        List<Leader> found = new ArrayList<>();
        Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(() -> {
            verifyTokens();
            for (ChildJvm instance : instances) {
                instance.lines().stream()
                        .filter(line -> line.startsWith("WRITES "))
                        .mapToLong(line -> Long.parseLong(line.substring("WRITES ".length())))
                        .filter(token -> token >= least)
                        .max()
                        .ifPresent(token -> found.add(new Leader(instance, token)));
            }
            return !found.isEmpty();
        });
        return found.get(0);
    }

    /**
     * No two leaders share a token. A paused leader can be rejected once; repeated rejections mean an out-of-order
     * token.
     */
    private void verifyTokens() {
        assertThat(instances.stream().flatMap(instance -> instance.lines().stream()))
                .filteredOn(line -> line.startsWith("WRITES ") || line.startsWith("REFUSED "))
                .doesNotHaveDuplicates();
    }

    private long follow(Leader lost) {
        long since = System.nanoTime();
        long next = leader(lost.token + 1).token;
        Duration time = Duration.ofNanos(System.nanoTime() - since);
        longest = time.compareTo(longest) > 0 ? time : longest;
        assertThat(time).isLessThan(LEASE.plusSeconds(20)); // one second on an idle machine
        return next;
    }
}
