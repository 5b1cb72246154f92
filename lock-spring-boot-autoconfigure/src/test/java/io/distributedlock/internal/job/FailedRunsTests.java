package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockBackendException;
import io.distributedlock.Throughout;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.job.DueTime;
import io.distributedlock.job.JobRecord;
import io.distributedlock.job.JobRecord.Outcome;
import io.distributedlock.job.Missed;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.support.ForwardingLockBackend;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailedRunsTests extends JobFixture {

    @Test
    void failedRunIsRepeatedByARetryButNotByStandbyInstances() {
        assertThatIllegalStateException()
                .isThrownBy(() -> one.runAt(DUE, () -> {
                    two.runAt(DUE);
                    await().until(() -> !store.inspect(JOB).join().waiters().isEmpty());
                    throw new IllegalStateException("the mail server is unavailable");
                }));
        nobodyWaits();
        assertThat(runs).containsExactly("one");
        assertThat(two.last().outcome()).isEqualTo(Outcome.FAILED);

        isRetry = true;
        one.runAt(DUE.plusSeconds(2));

        assertThat(runs).containsExactly("one", "one");
        assertThat(two.last().outcome()).isEqualTo(Outcome.DONE);
    }

    /** The run fails before the other instances' timers fire. */
    @ParameterizedTest
    @CsvSource({"eachMinute, true", "eachMinute, false", "afterAMinute, true", "afterAMinute, false"})
    void brokenJobDoesNotFailOnEachInstanceInTurn(String when, boolean isTakenOver) {
        schedule = when;
        takeOver = isTakenOver;
        lock = lock.minHoldTime(Duration.ofSeconds(30)); // as by default; without one, each instance runs it
        Work broken = () -> {
            throw new IllegalStateException("the mail server is unavailable");
        };
        assertThatIllegalStateException().isThrownBy(() -> one.runAt(DUE, broken));
        two.runAt(DUE.plusMillis(5), broken);
        two.runAt(DUE.plusMillis(10), broken);
        assertThat(runs).containsExactly("one");

        assertThatIllegalStateException().isThrownBy(() -> two.runAt(DUE.plusSeconds(60), broken));
        assertThat(runs).containsExactly("one", "two");
    }

    @ParameterizedTest
    @CsvSource({"eachMinute, 10, 0", "afterAMinute, 10, 0", "afterAMinute, 0, 0", "eachMinute, 10, 1"})
    void jobForEachInstanceRunsAfterItHasFailedOnAnother(String when, int waitSeconds, int minHoldSeconds) {
        schedule = when;
        takeOver = false;
        lock = lock.waitTime(Duration.ofSeconds(waitSeconds)).minHoldTime(Duration.ofSeconds(minHoldSeconds));
        assertThatIllegalStateException()
                .isThrownBy(() -> one.runAt(DUE, () -> {
                    throw new IllegalStateException("the disk of this instance is full");
                }));

        two.runAt(DUE.plusMillis(5));

        assertThat(runs).containsExactly("one", "two");
    }

    @Test
    void jobThatAlwaysFailsDoesSoOnOneOfFiveInstances() {
        List<Instance> others = Stream.of("two", "three", "four", "five")
                .map(name -> new Instance(name, store.anotherClient()))
                .toList();
        assertThatIllegalStateException()
                .isThrownBy(() -> one.runAt(DUE, () -> {
                    others.forEach(other -> other.runAt(DUE));
                    await().until(() -> store.inspect(JOB).join().waiters().size() == others.size());
                    throw new IllegalStateException("the mail server is unavailable");
                }));

        nobodyWaits();
        assertThat(runs).containsExactly("one");
        others.forEach(other -> other.engine.close());
    }

    @Test
    void runThatAShutdownEndsIsTakenOver() {
        assertThatIllegalStateException()
                .isThrownBy(() -> one.runAt(DUE, () -> {
                    two.runAt(DUE);
                    await().until(() -> !store.inspect(JOB).join().waiters().isEmpty());
                    one.isStopping = true;
                    throw new IllegalStateException("the executor has stopped");
                }));

        awaitRuns("one", "two");
    }

    @Test
    void failedRunDoesNotReplaceTheNextOne() {
        assertThatIllegalStateException()
                .isThrownBy(() -> one.runAt(DUE, () -> {
                    two.runAt(DUE.plusSeconds(60));
                    await().until(() -> !store.inspect(JOB).join().waiters().isEmpty());
                    one.now = DUE.plusSeconds(70);
                    throw new IllegalStateException("the mail server is unavailable");
                }));

        awaitRuns("one", "two");
    }

    /** Without the repeat, the run would be lost if there is no standby instance. */
    @Test
    void instanceThatLostItsLockRepeatsTheRunIfNobodyElseDoes() {
        assertThatIllegalStateException()
                .isThrownBy(() -> one.runAt(DUE, () -> {
                    if (runs.size() == 1) {
                        one.engine.forceRelease(JOB);
                        throw new IllegalStateException("interrupted");
                    }
                }));
        assertThat(one.record()).as("it is no failure of the job").isEmpty();

        await().untilAsserted(
                        () -> assertThat(one.record()).map(JobRecord::outcome).contains(Outcome.DONE));
        assertThat(runs).containsExactly("one", "one");
    }

    /** The next holder has read the record, so the store rejects the end of the run. */
    @Test
    void runWhoseEndWasRejectedIsRecordedLaterAndNotRepeated() {
        two.runAt(DUE.minusSeconds(60));
        one.runAt(DUE, () -> {
            one.engine.forceRelease(JOB);
            two.runAt(DUE.plusSeconds(60));
            assertThat(two.last().missed()).containsExactly(new Missed(DUE, DUE));
        });

        await().atMost(Duration.ofSeconds(30)).until(() -> one.last().missed().isEmpty());
        assertThat(one.last().outcome()).isEqualTo(Outcome.DONE);
        assertThat(one.last().through()).isEqualTo(DUE.plusSeconds(60));
        assertThat(runs).containsExactly("two", "one", "two");
    }

    @Test
    void dueTimeThatPassesWhileTheSchedulerWaitsForTheStoreIsRun() {
        AtomicReference<Runnable> duringNextRequest = new AtomicReference<>(() -> {});
        LockBackend client = store.anotherClient();
        Instance slow = new Instance("slow", new ForwardingLockBackend() {
            @Override
            protected LockBackend delegate() {
                duringNextRequest.getAndSet(() -> {}).run();
                return client;
            }
        });
        Instant next = DUE.plusSeconds(60);
        List<Instant> dueTimes = new CopyOnWriteArrayList<>();
        try (LockEngine _ = slow.engine) {
            duringNextRequest.set(() -> slow.now = next.plusSeconds(1));

            slow.runAt(DUE.plusSeconds(20), () -> dueTimes.add(DueTime.current().orElseThrow()));

            await().until(() -> dueTimes.size() >= 2);
            assertThat(dueTimes).containsExactly(DUE, next);
        }
    }

    @Test
    void runThatCouldNotReadItsCheckpointIsRepeated() {
        assertThatExceptionOfType(LockBackendException.class)
                .isThrownBy(() -> one.runAt(DUE, () -> {
                    if (runs.size() == 1) {
                        throw new LockBackendException(JOB, "Could not read the note: connection reset", null);
                    }
                }));

        await().until(() -> one.record().isPresent());
        assertThat(one.record()).map(JobRecord::outcome).contains(Outcome.DONE);
        assertThat(runs).containsExactly("one", "one");
    }

    @Test
    void runThatCouldNotReachAnotherLockHasFailed() {
        assertThatExceptionOfType(LockBackendException.class)
                .isThrownBy(() -> one.runAt(DUE, () -> {
                    throw new LockBackendException("order:1", "Could not acquire the lock: connection reset", null);
                }));

        assertThat(one.record()).map(JobRecord::outcome).contains(Outcome.FAILED);
    }

    @Test
    void retryDoesNotRepeatACompletedRunBecauseALaterOneFailed() {
        one.runAt(DUE);
        assertThatIllegalStateException()
                .isThrownBy(() -> one.runAt(DUE.plusSeconds(60), () -> {
                    throw new IllegalStateException("the mail server is unavailable");
                }));

        isRetry = true;
        two.runAt(DUE.plusSeconds(20));

        assertThat(runs).containsExactly("one", "one");
    }

    /** A repeated run would hang again. */
    @Test
    void runThatExceedsItsMaxHoldTimeIsNotRepeatedByItsInstance() {
        lock = lock.maxHoldTime(Duration.ofMillis(100));
        assertThatIllegalStateException()
                .isThrownBy(() -> one.runAt(DUE, () -> {
                    await().until(() -> one.engine.held().isEmpty());
                    throw new IllegalStateException("interrupted");
                }));

        Throughout.check(Duration.ofMillis(1_500), () -> assertThat(runs).hasSize(1));
    }

    @Test
    void runThatClosesItsContextAndThrowsHasFailedIfItsLockOutlivesThat() {
        assertThatIllegalStateException()
                .isThrownBy(() -> one.runAt(DUE, () -> {
                    one.jobs.endRunsThatCloseTheContext();
                    one.isStopping = true;
                    throw new IllegalStateException("the mail server is unavailable");
                }));

        assertThat(two.last().outcome()).isEqualTo(Outcome.FAILED);
    }

    @Test
    void retryWaitsForTheLockSoThatItsCallerSeesTheOutcome() {
        isRetry = true;
        holdByADeadInstance();
        CompletableFuture<Void> retry = CompletableFuture.runAsync(
                () -> one.runAt(DUE, () -> {
                    throw new IllegalStateException("failed again");
                }),
                task -> new Thread(task).start());
        await().until(() -> !store.inspect(JOB).join().waiters().isEmpty());

        endTheDeadLease();

        assertThat(retry)
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withMessageContaining("failed again");
    }
}
