package io.distributedlock.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationsTests {

    @ParameterizedTest
    @CsvSource({
        "PT0S, 0s, 0s",
        "PT0.05S, 50ms, 50ms",
        "PT1.5S, 1500ms, 1500ms",
        "PT90S, 90s, 90s",
        "PT2M, 2m, 2m",
        "PT8760H, 365d, 365d",
        "PT-5S, -5s, -5s",
        "PT-0.001S, -1ms, -1ms",
        "PT0.0005S, 500us, 0s",
        "PT12.345678901S, 12345678901ns, 12s",
        "PT9223372036854775807.5S, 9223372036854775807s, 9223372036854775807s"
    })
    void printsWhatUsersWouldWrite(Duration duration, String exact, String approximate) {
        assertThat(Durations.format(duration)).isEqualTo(exact);
        assertThat(Durations.approximately(duration)).isEqualTo(approximate);
    }
}
