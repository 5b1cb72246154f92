package io.distributedlock.testkit;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.support.Alarms;
import io.distributedlock.spi.support.ReleaseRetries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ReleaseRetriesTests {

    private final VirtualTime time = new VirtualTime();
    private final ReleaseRetries retries = new ReleaseRetries(new Alarms(time, time::nanoTime));
    private final List<Integer> sent = new ArrayList<>();
    private Supplier<CompletableFuture<?>> store = () -> {
        throw new IllegalStateException("Connection refused");
    };
    private boolean isWanted = true;

    @Test
    void releaseIsRetriedSoonUntilItSucceeds() {
        repeat(1, ofMillis(20));
        time.advance(ofMillis(30));
        assertThat(sent).isNotEmpty();

        sent.clear();
        store = () -> CompletableFuture.completedFuture(true);
        time.advance(ofSeconds(60));

        assertThat(sent).hasSize(1);
        assertThat(time.pending()).isZero();
    }

    @Test
    void storeThatIsUnreachableForLongGetsOneReleaseEachSecond() {
        repeat(100, ofMillis(20));
        time.advance(ofSeconds(2));
        sent.clear();
        time.advance(ofSeconds(10));
        assertThat(sent).hasSize(10);

        sent.clear();
        store = () -> CompletableFuture.completedFuture(true);
        time.advance(ofSeconds(1));

        assertThat(sent).hasSize(100).doesNotHaveDuplicates();
    }

    @Test
    void attemptWithoutAReplyHoldsUpNoOthers() {
        store = CompletableFuture::new;
        repeat(3, ReleaseRetries.LONGEST_PAUSE);

        time.advance(ofSeconds(3));

        assertThat(sent).containsExactlyInAnyOrder(0, 1, 2);
    }

    @Test
    void releaseThatIsNotWantedAnyMoreIsNotSent() {
        repeat(1, ofMillis(20));
        repeat(2, ReleaseRetries.LONGEST_PAUSE);

        isWanted = false;
        time.advance(ofSeconds(1));

        assertThat(sent).isEmpty();
        assertThat(time.pending()).isZero();
    }

    private void repeat(int releases, Duration pause) {
        for (int i = 0; i < releases; i++) {
            int number = i;
            retries.repeat(
                    () -> {
                        sent.add(number);
                        return store.get();
                    },
                    () -> isWanted,
                    pause);
        }
    }
}
