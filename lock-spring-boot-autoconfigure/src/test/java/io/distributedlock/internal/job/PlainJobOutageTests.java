package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockInfo;
import io.distributedlock.job.DueTime;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.support.ForwardingLockBackend;
import java.net.SocketException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A job without takeOver, whose store fails or keeps no records. */
@Execution(ExecutionMode.CONCURRENT)
class PlainJobOutageTests extends JobFixture {

    private final Exception unreachable = new SocketException("Connection refused");

    private volatile @Nullable Exception ofLocks;
    private volatile @Nullable Exception ofReads;
    private volatile @Nullable Exception ofWrites;

    private final AtomicBoolean losesLockInNextRead = new AtomicBoolean();

    private final Instance first = failing("first");
    private final Instance second = failing("second");

    @BeforeEach
    void withoutTakeOver() {
        takeOver = false;
    }

    @AfterEach
    void close() {
        first.engine.close();
        second.engine.close();
    }

    private Instance failing(String name) {
        LockBackend client = store.anotherClient();
        return new Instance(name, new ForwardingLockBackend() {
            @Override
            protected LockBackend delegate() {
                return client;
            }

            @Override
            public boolean isOutage(Throwable failure) {
                return failure instanceof SocketException;
            }

            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                return unless(ofLocks, () -> client.acquire(claim));
            }

            @Override
            public CompletableFuture<Optional<LockInfo.Note>> note(String note, long reader) {
                if (losesLockInNextRead.getAndSet(false)) {
                    first.engine.forceRelease(JOB);
                    await().until(() -> first.engine.held().isEmpty());
                    return CompletableFuture.failedFuture(unreachable);
                }
                return unless(ofReads, () -> client.note(note, reader));
            }

            @Override
            public CompletableFuture<Boolean> leaveNote(String note, long token, String text) {
                return unless(ofWrites, () -> client.leaveNote(note, token, text));
            }
        });
    }

    private static <T> CompletableFuture<T> unless(
            @Nullable Exception failure, Supplier<CompletableFuture<T>> request) {
        return failure == null ? request.get() : CompletableFuture.failedFuture(failure);
    }

    @Test
    void runWhoseLockIsLostWhileItReadsItsRecordsIsMadeUpFor() {
        losesLockInNextRead.set(true);

        first.runAt(DUE);

        awaitRuns("first");
    }

    @Test
    @Tag("timing")
    @ResourceLock(Resources.GLOBAL)
    @ExtendWith(OutputCaptureExtension.class)
    void eachOutageGetsOneWarning(CapturedOutput output) {
        method = "warnedOnce()";
        for (int outage = 1; outage <= 2; outage++) {
            ofLocks = unreachable;
            for (int minute = 0; minute < 5; minute++) {
                first.runAt(DUE.plusSeconds(600L * outage + 60L * minute));
            }
            ofLocks = null;
            awaitRuns(Collections.nCopies(outage, "first").toArray(String[]::new));
            nobodyWaits();

            assertThat(output.getAll().lines())
                    .filteredOn(line -> line.matches(".*WARN.*warnedOnce.*is delayed until the lock store.*"))
                    .hasSize(outage);
        }
    }

    @Test
    void outageIsFollowedByOneRunForTheLatestDueTime() {
        List<Instant> dueTimes = new CopyOnWriteArrayList<>();
        Work work = () -> dueTimes.add(DueTime.current().orElseThrow());
        ofLocks = unreachable;
        first.runAt(DUE, work);
        first.runAt(DUE.plusSeconds(60), work);
        first.now = DUE.plusSeconds(130); // its scheduler was busy at the latest due time
        assertThat(runs).isEmpty();

        ofLocks = null;
        awaitRuns("first");
        nobodyWaits();
        assertThat(dueTimes).containsExactly(DUE.plusSeconds(120));
    }

    @Test
    void runThatAnotherInstanceHasDoneMeanwhileIsNotRepeated() {
        ofReads = unreachable;
        one.runAt(DUE);
        first.runAt(DUE.plusSeconds(40));
        ofReads = null;

        first.runAt(DUE.plusSeconds(60));
        awaitRuns("one", "first");
        nobodyWaits();
        assertThat(runs).containsExactly("one", "first");
    }

    @Test
    void rejectedLockThrows() {
        ofLocks = new SecurityException("WRONGPASS");

        assertThatExceptionOfType(LockBackendException.class)
                .isThrownBy(() -> first.runAt(DUE))
                .withMessageContaining("WRONGPASS");
        assertThat(first.engine.waiting()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"no notes", "rejected reads", "rejected writes"})
    void secondLockReplacesTheRecords(String limit) {
        ofWrites = limit.equals("no notes") ? new UnsupportedOperationException() : new SecurityException("NoAuth");
        ofReads = limit.equals("rejected writes") ? null : ofWrites;

        first.runAt(DUE);
        second.runAt(DUE.plusSeconds(35));
        second.runAt(DUE.plusSeconds(60));
        first.runAt(DUE.plusSeconds(95));

        assertThat(runs).containsExactly("first", "second");
    }

    @Test
    void markOfALateFiringEndsBeforeTheNextOne() throws Throwable {
        ofWrites = new UnsupportedOperationException();
        ofReads = ofWrites;
        schedule = "afterAMinute";
        lock = lock.minHoldTime(Duration.ofSeconds(30));
        PlainRunner task = first.task(() -> {});

        first.jobs.run(task.job(), task, new Due(DUE, true, Duration.ofSeconds(5), null), task.body());
        first.engine.forceRelease(JOB); // as if its minHoldTime had passed
        first.jobs.run(task.job(), task, new Due(DUE.plusSeconds(5), true, Duration.ofMinutes(1), null), task.body());
        first.engine.forceRelease(JOB);
        second.runAt(DUE.plusSeconds(40));

        assertThat(runs).containsExactly("first", "first");
    }

    @Test
    void runWithoutItsRecordsDoesNotReplaceThem() {
        one.runAt(DUE.plusSeconds(60));
        ofReads = new SecurityException("too many connections");
        first.runAt(DUE.plusSeconds(50));

        assertThat(two.last().due()).isEqualTo(DUE.plusSeconds(60));
    }
}
