package io.distributedlock.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.internal.Environment;
import io.distributedlock.testkit.VirtualTime;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The schedule of an idle instance's attempts, while each of them fails. */
class IdleReconnectsTests {

    private final VirtualTime time = new VirtualTime(0);
    private final List<Duration> attempts = new ArrayList<>();
    private final IdleReconnects reconnects =
            new IdleReconnects(this::attempt, new Timing(time, Environment.withClock(time::nanoTime)), () -> true);

    private CompletableFuture<?> attempt() {
        attempts.add(Duration.ofNanos(time.nanoTime()));
        return CompletableFuture.failedFuture(new ConnectException());
    }

    @Test
    void attemptsHaveJitterAndStopAfterTwoMinutes() {
        reconnects.begin();

        time.advance(Duration.ofMinutes(10));

        List<Duration> intervals = IntStream.range(1, attempts.size())
                .mapToObj(i -> attempts.get(i).minus(attempts.get(i - 1)))
                .toList();
        assertThat(intervals).allMatch(interval -> interval.compareTo(Duration.ofSeconds(1)) <= 0);
        assertThat(intervals.stream().distinct()).hasSizeGreaterThan(100);
        assertThat(attempts.getLast()).isBetween(Duration.ofSeconds(120), Duration.ofSeconds(121));
    }

    @Test
    void laterDisconnectStartsThemAgain() {
        reconnects.begin();
        time.advance(Duration.ofMinutes(10));

        reconnects.begin();
        time.advance(Duration.ofMinutes(10));

        assertThat(attempts.getLast()).isBetween(Duration.ofSeconds(720), Duration.ofSeconds(721));
    }
}
