package io.distributedlock.fencing.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.testkit.VirtualTime;
import java.time.Clock;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MarkCleanerTests {

    @ParameterizedTest(name = "first use after {0} minutes")
    @ValueSource(ints = {0, 2})
    void cleansWithinAMinuteOfTheFirstUse(int idleMinutes) {
        VirtualTime time = new VirtualTime();
        Clock inAYear = Clock.offset(Clock.systemUTC(), Duration.ofDays(365));
        try (FenceDatabase database = FenceDatabase.h2(10_000)) {
            JdbcFence fence = database.fence().build();
            try (MarkCleaner _ = new MarkCleaner(fence, Duration.ofDays(30), inAYear, time)) {
                time.advance(Duration.ofMinutes(idleMinutes));
                fence.enter("order", JdbcFenceContract.token(1, "a"));
                assertThat(database.marks()).hasSize(1);

                time.advance(Duration.ofMinutes(1));

                assertThat(database.marks()).isEmpty();
            }
        }
    }
}
