package io.distributedlock.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockBackendException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
@ResourceLock(Resources.GLOBAL)
class UnavailableLogTests {

    private final AtomicLong now = new AtomicLong();
    private final UnavailableLog replies = new UnavailableLog(now::get);

    private void replyAt(long second) {
        now.set(Duration.ofSeconds(second).toNanos());
        replies.replied(new LockBackendException("order", "down at " + second + "s", null));
    }

    @Test
    void warningCountsOnlyTheRepliesOfTheCurrentIncident(CapturedOutput log) {
        IntStream.of(0, 10, 20, 30, 31, 32, 100).forEach(this::replyAt);

        assertThat(log)
                .contains(
                        "503: down at 0s",
                        "503, as to 2 requests since the last warning: down at 30s",
                        "503: down at 100s");
    }
}
