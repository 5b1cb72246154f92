package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.Locking;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A standby instance whose scheduler starts a task only when the test lets it, long after its submission. */
class BusySchedulerTests extends JobFixture {

    private final Queue<Runnable> submitted = new ConcurrentLinkedQueue<>();
    private final Instance busy = new Instance("busy", store.anotherClient(), submitted::add);

    @AfterEach
    void stopTheBusyInstance() {
        busy.engine.close();
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(5))
                .until(condition);
    }

    private void awaitStandby() {
        until(() -> !store.inspect(JOB).join().waiters().isEmpty());
    }

    private void awaitWithdrawnClaim() {
        until(() -> !submitted.isEmpty() && store.names().isEmpty());
    }

    private void missTheGrant() {
        holdByADeadInstance();
        busy.runAt(DUE);
        awaitStandby();
        endTheDeadLease();
        awaitWithdrawnClaim();
    }

    @Test
    void takeoverRunsAsSoonAsTheSchedulerGetsToIt() {
        missTheGrant();

        submitted.remove().run();

        assertThat(runs).containsExactly("busy");
        assertThat(busy.last().due()).isEqualTo(DUE);
    }

    @Test
    void lateTakeoverStandsByAgainIfTheLockIsTaken() {
        missTheGrant();
        try (Lease _ = Locking.anotherHolderOf(JOB, two.engine)) {
            submitted.remove().run();
            assertThat(runs).isEmpty();
            awaitStandby();
        }
        awaitWithdrawnClaim();

        submitted.remove().run();

        assertThat(runs).containsExactly("busy");
    }

    @Test
    void lateTakeoverSkipsWhatAnotherInstanceHasRunMeanwhile() {
        missTheGrant();
        one.runAt(DUE);

        submitted.remove().run();

        nobodyWaits();
        assertThat(runs).containsExactly("one");
        assertThat(submitted).isEmpty();
    }

    @Test
    void completedRunNeverReachesTheScheduler() {
        one.runAt(DUE, () -> {
            busy.runAt(DUE);
            awaitStandby();
        });

        nobodyWaits();
        assertThat(submitted).isEmpty();
    }
}
