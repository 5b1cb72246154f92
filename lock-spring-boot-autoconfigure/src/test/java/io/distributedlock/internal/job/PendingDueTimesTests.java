package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.job.JobRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A standby instance has timed out twice for its lock, while another instance has run one of its two due times. */
class PendingDueTimesTests extends JobFixture {

    private static final Instant FIRST = DUE.plusSeconds(60);
    private static final Instant SECOND = DUE.plusSeconds(120);

    @Test
    void missedDueTimeKeepsItsWaitTimeWhenANewerOneIsSettled() throws Exception {
        PendingDueTimes backlog = backlogAfterARunOf(SECOND);

        assertThat(backlog.first().time()).isEqualTo(FIRST);
        assertThat(backlog.waitTime()).isEqualTo(Duration.ofSeconds(4));
    }

    @Test
    void nextDueTimeStartsWithTheShortestWaitTime() throws Exception {
        PendingDueTimes backlog = backlogAfterARunOf(FIRST);

        assertThat(backlog.first().time()).isEqualTo(SECOND);
        assertThat(backlog.waitTime()).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void furtherFiringsKeepTheWaitTimeAndTheLatestHundredDueTimes() throws Exception {
        PendingDueTimes backlog = backlogAfterARunOf(SECOND);

        for (int i = 0; i < 100; i++) {
            backlog.addAll(new PendingDueTimes(backlog.job(), List.of(Due.at(SECOND.plusSeconds(60L * i)))));
        }

        assertThat(backlog.waitTime()).isEqualTo(Duration.ofSeconds(4));
        assertThat(backlog.first().time()).isEqualTo(SECOND);
    }

    @Test
    void furtherFiringDoesNotRepeatARunThatOnlyLacksItsRecord() throws Exception {
        PendingDueTimes backlog = backlogAfterARunOf(SECOND);
        Due ended = Due.at(FIRST).withUnrecorded(new Due.End(JobRecord.Outcome.DONE, FIRST, FIRST));

        backlog.addAll(new PendingDueTimes(backlog.job(), List.of(ended)));
        backlog.addAll(new PendingDueTimes(backlog.job(), List.of(Due.at(FIRST))));

        assertThat(backlog.first()).isEqualTo(ended);
    }

    private PendingDueTimes backlogAfterARunOf(Instant settled) throws NoSuchMethodException {
        one.runAt(DUE);
        one.runAt(settled);
        two.now = SECOND;
        PlainRunner standby = two.task(() -> {});
        PendingDueTimes backlog = new PendingDueTimes(standby.job(), List.of(Due.at(FIRST), Due.at(SECOND)));
        backlog.contended();
        backlog.contended();
        try (Lease lease = two.engine.acquire(lock.waitTime(Duration.ofSeconds(30)))) {
            backlog.removeSettled(standby, lease);
        }
        return backlog;
    }
}
