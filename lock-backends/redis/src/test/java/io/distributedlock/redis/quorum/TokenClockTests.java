package io.distributedlock.redis.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TokenClockTests {

    private static final long NOW = 1_000_000_000;

    private final TokenClock clock = new TokenClock(() -> NOW);

    private void learn(String... replies) {
        clock.correct(new Votes(2, List.of(replies)), 0);
    }

    @Test
    void theNextTokenIsGreaterThanTheGreatestThatAnyNodeHasTaken() {
        learn("stale 1003000000", "stale 1005000000", "had 1000000000");

        assertThat(clock.next()).isGreaterThan(1_005_000_000);
    }

    @Test
    void aCoarseClockDoesNotRepeatAToken() {
        assertThat(List.of(clock.next(), clock.next())).containsExactly(NOW, NOW + 1);
    }

    @Test
    void aSmallerTokenOfAnotherLockDoesNotSetTheClockBack() {
        learn("stale 1005000000", "stale 1005000000");
        learn("stale 1003000000", "stale 1003000000");

        assertThat(clock.next()).isGreaterThan(1_005_000_000);
    }

    @Test
    void aClockThatIsTooFarAheadFollowsAMajorityOfTheNodes() {
        learn("ahead 900000000", "had 1000000000");
        assertThat(clock.next()).isEqualTo(NOW);

        learn("ahead 900000000", "ahead 900000002");
        assertThat(clock.next()).isBetween(900_000_000L, 901_000_000L);
    }
}
