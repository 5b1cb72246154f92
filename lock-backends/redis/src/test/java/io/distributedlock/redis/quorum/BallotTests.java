package io.distributedlock.redis.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.support.Alarms;
import io.distributedlock.testkit.VirtualTime;
import io.lettuce.core.RedisException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BallotTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final VirtualTime time = new VirtualTime();
    private final List<CompletableFuture<String>> nodes =
            Stream.generate(CompletableFuture<String>::new).limit(5).toList();
    private final CompletableFuture<Votes> result = Ballot.count(nodes, TIMEOUT, new Alarms(time, time::nanoTime));

    private void reply(String... replies) {
        for (String reply : replies) {
            nodes.stream()
                    .filter(node -> !node.isDone())
                    .findFirst()
                    .orElseThrow()
                    .complete(reply);
        }
    }

    @Test
    void aMajorityThatAgreesDecidesWithoutTheOthers() {
        reply("had 7", "had 7");
        assertThat(result).isNotDone();

        reply("had 7");

        assertThat(result.join().agreedAfter("had")).hasValue("7");
    }

    @Test
    void slowNodesCanStillMakeAMajority() {
        reply("none", "none", "had");
        time.advance(TIMEOUT.dividedBy(2));
        assertThat(result).isNotDone();

        reply("had", "had");

        assertThat(result.join().agree("had")).isTrue();
    }

    @Test
    void unresponsiveNodesDelayTheOutcomeOnlyBriefly() {
        reply("had 7", "busy", "busy");

        time.advance(TIMEOUT);

        assertThat(result.join().agreed()).isEmpty();
        assertThat(result.join().count("busy")).isEqualTo(2);
    }

    @Test
    void itFailsAsSoonAsNoMajorityCanReply() {
        reply("had 7", "had 7");

        for (int node = 2; node < 5; node++) {
            assertThat(result).isNotDone();
            nodes.get(node).completeExceptionally(new RedisException("node " + node + " is down"));
        }

        assertThat(result)
                .isCompletedExceptionally()
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining(
                        "No quorum: 3 of 5 Redis nodes are required, 3 are unavailable: node 2 is down; node 3 is down");
    }
}
