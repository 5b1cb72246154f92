package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockInfo;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.support.ForwardingLockBackend;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** An instance fires a job without takeOver when the lock of the first run is free again. */
@ExtendWith(OutputCaptureExtension.class)
@ResourceLock(Resources.GLOBAL)
class LateFiringTests extends JobFixture {

    @BeforeEach
    void withoutTakeOver() {
        takeOver = false;
    }

    @Test
    void completedDueTimeIsSkipped() {
        one.runAt(DUE);
        two.runAt(DUE.plusSeconds(35));
        assertThat(runs).containsExactly("one");

        two.runAt(DUE.plusSeconds(60));
        assertThat(runs).containsExactly("one", "two");
    }

    @Test
    void skippedFiringDoesNotKeepTheLockFromTheNextRun() {
        one.runAt(DUE);
        lock = lock.minHoldTime(Duration.ofSeconds(30));

        two.runAt(DUE.plusSeconds(50));
        one.runAt(DUE.plusSeconds(60));

        assertThat(runs).containsExactly("one", "one");
    }

    @Test
    void instanceWhoseClockIsBehindSkipsEachCompletedDueTime() {
        one.runAt(DUE);
        one.runAt(DUE.plusSeconds(60));

        two.runAt(DUE);
        two.runAt(DUE.plusSeconds(60));

        assertThat(runs).containsExactly("one", "one");
    }

    @Test
    void dueTimeThatNoInstanceHasRunIsRunLate() {
        one.runAt(DUE);

        two.runAt(DUE.plusSeconds(95));

        assertThat(runs).containsExactly("one", "two");
    }

    /** The work may be complete, with only its record missing. */
    @Test
    void runWithoutARecordedEndIsNotRepeated(CapturedOutput log) {
        method = "unended()";
        die(DUE, _ -> {});

        two.runAt(DUE.plusSeconds(35));
        assertThat(runs).containsExactly("dying");
        assertThat(log).contains("Skipped unended(), due " + DUE + ": its run has started");

        two.runAt(DUE.plusSeconds(60));
        assertThat(runs).containsExactly("dying", "two");
    }

    @Test
    void retryRepeatsARunThatLostItsLock() {
        die(DUE, _ -> {});
        isRetry = true;

        two.runAt(DUE.plusSeconds(1));

        assertThat(runs).containsExactly("dying", "two");
    }

    @Test
    void jobThatWaitsForItsTurnRunsOnEachInstance() {
        lock = lock.waitTime(Duration.ofSeconds(10));

        one.runAt(DUE);
        two.runAt(DUE);

        assertThat(runs).containsExactly("one", "two");
    }

    @Test
    void periodicJobWithoutAMinHoldTimeRunsOnEachInstance() {
        schedule = "afterAMinute";

        one.runAt(DUE);
        two.runAt(DUE.plusSeconds(35));

        assertThat(runs).containsExactly("one", "two");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, Integer.MAX_VALUE})
    void runWithoutItsRecordDoesNotEraseALaterDueTime(int failedReads) {
        Instance late = failingToRead(failedReads, new IllegalStateException("no reply"));
        one.runAt(DUE);
        one.runAt(DUE.plusSeconds(60));

        late.runAt(DUE.plusSeconds(50));
        late.engine.close();
        two.runAt(DUE.plusSeconds(95));

        assertThat(runs).containsExactly("one", "one", "late");
        assertThat(two.last().due()).isEqualTo(DUE.plusSeconds(60));
    }

    @Test
    void runWithoutItsRecordDoesNotEraseALaterStart() {
        Instance late = failingToRead(1, new IllegalStateException("no reply"));
        die(DUE.plusSeconds(60), _ -> {});

        late.runAt(DUE.plusSeconds(50));
        late.engine.close();
        two.runAt(DUE.plusSeconds(95));

        assertThat(runs).containsExactly("dying", "late");
    }

    private Instance failingToRead(int times, RuntimeException failure) {
        LockBackend client = store.anotherClient();
        AtomicInteger reads = new AtomicInteger();
        return new Instance("late", new ForwardingLockBackend() {
            @Override
            protected LockBackend delegate() {
                return client;
            }

            @Override
            public CompletableFuture<Optional<LockInfo.Note>> note(String note, long reader) {
                return reads.incrementAndGet() > times
                        ? client.note(note, reader)
                        : CompletableFuture.failedFuture(failure);
            }
        });
    }
}
