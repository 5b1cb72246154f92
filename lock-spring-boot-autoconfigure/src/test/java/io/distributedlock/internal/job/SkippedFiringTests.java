package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.job.DueTime;
import io.distributedlock.job.Missed;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** An instance was paused or its scheduler was busy, so it has not fired for the due time of a run that crashed. */
class SkippedFiringTests extends JobFixture {

    private static final Instant BEFORE = DUE.minusSeconds(30);
    private static final Instant NEXT = DUE.plusSeconds(60);

    private final List<Instant> done = new CopyOnWriteArrayList<>();
    private final Work work = () -> done.add(DueTime.current().orElseThrow());

    private void startAt(Instant time) throws Exception {
        one.now = time;
        PlainRunner task = one.task(work);
        // The check for an unfinished run is asynchronous, and must not see the later times of the test.
        one.jobs.resume(
                task.job(),
                new PlainRunner(one.jobs, task.job(), task.body(), () -> time, task.scheduler(), task.lastRun()));
    }

    private void assertRuns(List<Instant> expected) {
        await().atMost(Duration.ofSeconds(30)).until(() -> done.contains(expected.get(expected.size() - 1)));
        nobodyWaits();
        assertThat(done).isEqualTo(expected);
    }

    @Test
    void nextFiringRepeatsTheCrashedRunFirst() throws Exception {
        startAt(BEFORE);
        die(DUE, dying -> {});

        one.runAt(NEXT, work);

        assertRuns(List.of(DUE, NEXT));
        assertThat(one.last().missed()).isEmpty();
    }

    @Test
    void standbyForALaterDueTimeRepeatsTheCrashedRunFirst() throws Exception {
        startAt(BEFORE);
        die(DUE, dying -> {});
        holdByADeadInstance();

        one.runAt(NEXT, work);
        endTheDeadLease();

        assertRuns(List.of(DUE, NEXT));
    }

    @Test
    void skippedDueTimesThatNobodyHasStartedAreNotMadeUpFor() throws Exception {
        startAt(BEFORE);
        die(DUE, dying -> {});

        one.runAt(NEXT.plusSeconds(60), work);

        assertRuns(List.of(DUE, NEXT.plusSeconds(60)));
        assertThat(one.last().missed()).containsExactly(new Missed(NEXT, NEXT));
    }

    @Test
    void instanceThatStartedAfterTheNextDueTimeLeavesTheCrashedRun() throws Exception {
        die(DUE, dying -> {});
        startAt(NEXT.plusSeconds(1));

        one.runAt(NEXT.plusSeconds(60), work);

        assertRuns(List.of(NEXT.plusSeconds(60)));
    }

    @Test
    void crashedRunThatIsDroppedFromAFullBacklogDoesNotBlockTheOthers() throws Exception {
        startAt(BEFORE);
        die(DUE, dying -> {});
        holdByADeadInstance();
        List<Instant> backlog = IntStream.range(0, 100)
                .mapToObj(minute -> NEXT.plusSeconds(60L * minute))
                .toList();

        backlog.forEach(due -> one.runAt(due, work));
        endTheDeadLease();

        assertRuns(backlog);
    }
}
