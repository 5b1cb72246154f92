package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockInfo;
import io.distributedlock.job.JobRecord.Outcome;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.support.ForwardingLockBackend;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standby instance keeps its due times when a request to the store fails. */
class StandbyFaultsTests extends JobFixture {

    private final class Connection extends ForwardingLockBackend {

        private final LockBackend client = store.anotherClient();

        @Override
        protected LockBackend delegate() {
            return client;
        }

        @Override
        public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
            return failsClaims ? reset() : super.acquire(claim);
        }

        @Override
        public CompletableFuture<Optional<LockInfo.Note>> note(String name, long reader) {
            return failsNextRead.remove(name) ? reset() : super.note(name, reader);
        }

        @Override
        public CompletableFuture<Boolean> leaveNote(String name, long token, String text) {
            Exception failure = writeFailure;
            if (failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            return rejectsNextWrite.remove(name)
                    ? CompletableFuture.completedFuture(false)
                    : super.leaveNote(name, token, text);
        }

        private static <T> CompletableFuture<T> reset() {
            return CompletableFuture.failedFuture(new IOException("the connection was reset"));
        }
    }

    private final String startNote = RunStart.nameOf(JOB, method);
    private final String endNote = JobNote.nameOf(JOB, method);
    private final Set<String> failsNextRead = ConcurrentHashMap.newKeySet();
    private final Set<String> rejectsNextWrite = ConcurrentHashMap.newKeySet();
    private final Queue<Runnable> submitted = new ConcurrentLinkedQueue<>();
    private final Instance standby = new Instance("standby", new Connection(), submitted::add);
    private volatile boolean failsClaims;
    private volatile @Nullable Exception writeFailure;

    @AfterEach
    void stopTheStandbyInstance() {
        standby.engine.close();
    }

    private void awaitTask() {
        await().atMost(Duration.ofSeconds(30)).until(() -> !submitted.isEmpty());
    }

    private void runTasksUntilRuns(int count) {
        while (runs.size() < count) {
            awaitTask();
            submitted.remove().run();
        }
    }

    private LockInfo.Note note(String name) {
        return one.engine.note(name, 0).orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void takeoverIsRetriedIfARecordCannotBeRead(boolean isStart) {
        holdByADeadInstance();
        standby.runAt(DUE);
        failsNextRead.add(isStart ? startNote : endNote);
        endTheDeadLease();

        runTasksUntilRuns(1);

        assertThat(failsNextRead).isEmpty();
        assertThat(one.last().due()).isEqualTo(DUE);
    }

    @Test
    void lateTakeoverIsRetriedIfTheLockCannotBeReacquired() {
        holdByADeadInstance();
        standby.runAt(DUE);
        endTheDeadLease();
        awaitTask();
        await().atMost(Duration.ofSeconds(30)).until(() -> store.names().isEmpty());

        failsClaims = true;
        submitted.remove().run();
        assertThat(runs).isEmpty();
        failsClaims = false;
        runTasksUntilRuns(1);

        assertThat(one.last().due()).isEqualTo(DUE);
    }

    @Test
    void dueTimeWithoutAttemptsLeftIsRecordedAsFailedAfterAFailedWrite() {
        for (int i = 0; i < 3; i++) {
            die(DUE, _ -> {});
        }
        rejectsNextWrite.add(endNote);

        assertThatIllegalStateException().isThrownBy(() -> standby.runAt(DUE)).withMessageContaining("started 3 times");

        await().atMost(Duration.ofSeconds(30)).until(() -> one.record().isPresent());
        assertThat(rejectsNextWrite).isEmpty();
        assertThat(one.last().outcome()).isEqualTo(Outcome.FAILED);
        assertThat(one.last().due()).isEqualTo(DUE);
        assertThat(runs).containsOnly("dying");
    }

    @Test
    void unrecordedFailureIsRecordedBeforeTheNextDueTimeRuns() {
        List<LockInfo.Note> seenByTheNextRun = new CopyOnWriteArrayList<>();
        Work next = () -> seenByTheNextRun.addAll(List.of(note(endNote), note(startNote)));
        rejectsNextWrite.add(endNote);
        assertThatIllegalStateException()
                .isThrownBy(() -> standby.runAt(DUE, () -> {
                    Thread timer = new Thread(() -> {
                        standby.runAt(DUE, next);
                        standby.runAt(DUE.plusSeconds(60), next);
                    });
                    timer.start();
                    timer.join();
                    throw new IllegalStateException("the mail server is unavailable");
                }));

        runTasksUntilRuns(2);

        assertThat(one.last().due()).isEqualTo(DUE.plusSeconds(60));
        LockInfo.Note end = seenByTheNextRun.get(0);
        assertThat(JobNote.parse(end.text()).outcome()).isEqualTo(Outcome.FAILED);
        assertThat(seenByTheNextRun.get(1).fencingToken())
                .as("the next run counts as unfinished")
                .isGreaterThan(end.fencingToken());
    }

    @Test
    @Tag("timing") // waits for the backoff
    void takeoverIsRetriedIfItsTaskCannotReadTheRecord() {
        holdByADeadInstance();
        standby.runAt(DUE);
        endTheDeadLease();
        awaitTask();

        failsNextRead.add(startNote);
        runTasksUntilRuns(1);

        assertThat(failsNextRead).isEmpty();
        assertThat(one.last().due()).isEqualTo(DUE);
    }

    @Test
    void lockIsKeptForNineSecondsIfTheEndCannotBeRecorded() {
        standby.jobs.close();
        writeFailure = new IOException("the disk is full");

        standby.runAt(DUE);

        assertThat(standby.sleptNanos).hasValue(Duration.ofSeconds(9).toNanos());
        assertThat(standby.engine.held()).isEmpty();
    }

    @Test
    void onlyAJobWithTakeOverFailsIfTheStoreCannotWriteNotes() {
        writeFailure = new UnsupportedOperationException("no notes");
        takeOver = false;
        standby.runAt(DUE);
        assertThat(runs).containsExactly("standby");

        takeOver = true;
        assertThatThrownBy(() -> standby.runAt(DUE.plusSeconds(60))).isInstanceOf(UnsupportedOperationException.class);
    }
}
