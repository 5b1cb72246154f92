package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.job.JobRecord.Outcome;
import io.distributedlock.job.Missed;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which instance runs a job for which due time. */
class JobRunsTests extends JobFixture {

    @Test
    void instanceWhoseClockIsLateSkipsWhatIsDone() {
        one.runAt(DUE);
        two.runAt(DUE.plusSeconds(20));

        assertThat(runs).containsExactly("one");
        assertThat(two.last().outcome()).isEqualTo(Outcome.DONE);
        assertThat(two.last().due()).isEqualTo(DUE);
        assertThat(two.last().instance()).contains("one");
    }

    @Test
    void eachDueTimeHasARun() {
        one.runAt(DUE);
        two.runAt(DUE.plusSeconds(60));
        one.runAt(DUE.plusSeconds(60));

        assertThat(runs).containsExactly("one", "two");
    }

    /** Spring does the same on a single instance. */
    @Test
    void dueTimesThatPassDuringTheRunAreSkipped() {
        one.runAt(DUE, () -> {
            two.runAt(DUE.plusSeconds(60));
            await().until(() -> !store.inspect(JOB).join().waiters().isEmpty());
            one.now = DUE.plusSeconds(70);
        });

        nobodyWaits();
        assertThat(runs).containsExactly("one");
        two.runAt(DUE.plusSeconds(120));
        assertThat(runs).containsExactly("one", "two");
    }

    @Test
    void runThatEndsJustBeforeTheNextOneDoesNotReplaceIt() {
        one.runAt(DUE, () -> one.now = DUE.plusSeconds(60).minusMillis(5));
        one.runAt(DUE.plusSeconds(60));

        assertThat(runs).containsExactly("one", "one");
    }

    /** Timers do not follow a clock that is set back. */
    @Test
    void timerMayFireEarly() {
        one.runAt(DUE);
        one.runAt(DUE.plusSeconds(59));
        two.runAt(DUE.plusSeconds(60));

        assertThat(runs).containsExactly("one", "one");
    }

    /** The instance has just started, and its clock is ahead. */
    @Test
    void dueTimesThatALaterRunHasOvertakenAreNotLost() {
        one.runAt(DUE);
        two.runAt(DUE.plusSeconds(240));
        assertThat(one.last().missed()).containsExactly(new Missed(DUE.plusSeconds(60), DUE.plusSeconds(180)));

        one.runAt(DUE.plusSeconds(120));
        assertThat(one.last().missed())
                .containsExactly(
                        new Missed(DUE.plusSeconds(60), DUE.plusSeconds(60)),
                        new Missed(DUE.plusSeconds(180), DUE.plusSeconds(180)));
        one.runAt(DUE.plusSeconds(120));
        one.runAt(DUE.plusSeconds(180));
        one.runAt(DUE.plusSeconds(240));

        assertThat(runs).containsExactly("one", "two", "one", "one");
        assertThat(one.last().through()).isEqualTo(DUE.plusSeconds(240));
        assertThat(one.last().missed()).containsExactly(new Missed(DUE.plusSeconds(60), DUE.plusSeconds(60)));
    }

    @Test
    void recordKeepsTheLatestFiveGaps() {
        for (int minute = 0; minute <= 12; minute += 2) {
            one.runAt(DUE.plusSeconds(60L * minute));
        }

        assertThat(one.last().missed()).hasSize(5).endsWith(new Missed(DUE.plusSeconds(660), DUE.plusSeconds(660)));
    }

    @Test
    void fixedRateRunsOncePerPeriodAmongAllInstances() {
        schedule = "afterAMinute";
        one.runAt(DUE);
        two.runAt(DUE.plusSeconds(25));
        one.runAt(DUE.plusSeconds(58));
        two.runAt(DUE.plusSeconds(85));

        assertThat(runs).containsExactly("one", "one");
    }

    @Test
    void periodsThatPassDuringTheRunAreSkipped() {
        schedule = "afterAMinute";
        one.runAt(DUE, () -> {
            two.runAt(DUE.plusSeconds(60));
            two.runAt(DUE.plusSeconds(120));
            await().until(() -> !store.inspect(JOB).join().waiters().isEmpty());
            one.now = DUE.plusSeconds(150);
            two.now = one.now;
        });

        nobodyWaits();
        assertThat(runs).containsExactly("one");
        two.runAt(DUE.plusSeconds(180));
        assertThat(runs).containsExactly("one", "two");
    }

    @Test
    void jobThatIsNotTakenOverLeavesARecord() {
        takeOver = false;
        one.runAt(DUE, () -> two.runAt(DUE));

        assertThat(runs).containsExactly("one");
        assertThat(two.last().due()).isEqualTo(DUE);
    }

    /** The last run took from second 60 to 70, so each of these firings is too soon for another instance. */
    @ParameterizedTest
    @CsvSource({
        // the last run was its own, due at second, has stood by, runs
        "true, 65, false, true",
        "true, 75, true, true",
        "true, 65, true, false",
        "false, 75, false, false"
    })
    void timerOfAFixedRateCatchesUpOnlyAfterItsOwnRun(boolean isOwn, int second, boolean hasStoodBy, boolean isRun)
            throws Throwable {
        schedule = "afterAMinute";
        one.runAt(DUE);
        Instance last = isOwn ? one : two;
        last.now = DUE.plusSeconds(60);
        PlainRunner slow = last.task(() -> last.now = DUE.plusSeconds(70));
        last.jobs.run(slow.job(), slow, new Due(last.now, true, Duration.ZERO, null), slow.body());
        one.now = DUE.plusSeconds(75);
        PlainRunner task = one.task(() -> {});
        Due due = new Due(DUE.plusSeconds(second), true, Duration.ZERO, null);

        if (hasStoodBy) {
            one.jobs.takeOver(task.job(), task, due, task.body(), one.engine.startCall(List.of(lock)));
        } else {
            one.jobs.run(task.job(), task, due, task.body());
        }

        assertThat(runs).hasSize(isRun ? 3 : 2);
    }

    @Test
    void waitsOfAJobBlockInsteadOfSpinning() {
        Thread sleeper = new Thread(() -> JobTimer.SYSTEM.sleep(Duration.ofMinutes(1)));
        sleeper.start();

        await().untilAsserted(() -> assertThat(sleeper.getState()).isEqualTo(Thread.State.TIMED_WAITING));
        sleeper.interrupt();
    }
}
