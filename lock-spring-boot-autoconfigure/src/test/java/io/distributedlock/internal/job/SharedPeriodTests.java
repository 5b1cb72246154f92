package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LeaseInfo;
import io.distributedlock.LockListener;
import io.distributedlock.internal.lease.EngineWiring;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All instances share one run for each period of a minute, with and without takeOver. */
class SharedPeriodTests extends JobFixture {

    @BeforeEach
    void periodic() {
        schedule = "afterAMinute";
        lock = lock.minHoldTime(Duration.ofSeconds(30));
    }

    private static void timerFires(Instance instance, int second) throws Throwable {
        instance.now = DUE.plusSeconds(second);
        PlainRunner task = instance.task(() -> {});
        instance.jobs.run(task.job(), task, new Due(instance.now, true, Duration.ofMinutes(1), null), task.body());
    }

    private void minHoldTimePasses() {
        one.engine.forceRelease(JOB);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void firingThatComesTooSoonIsSkipped(boolean withTakeOver) throws Throwable {
        takeOver = withTakeOver;
        timerFires(one, 0);
        minHoldTimePasses();
        timerFires(two, 35);
        timerFires(one, 60);
        minHoldTimePasses();

        two.passTimeTo(DUE.plusSeconds(62));
        nobodyWaits();
        assertThat(runs).containsExactly("one", "one");
    }

    @Test
    void timerThatStaysTooSoonDoesNotTakeTheLock() throws Throwable {
        takeOver = false;
        schedule = "afterFiveSeconds";
        AtomicInteger grants = new AtomicInteger();
        EngineWiring.of(two.engine).orElseThrow().setAddedListeners(List.of(new LockListener() {
            @Override
            public void acquired(LeaseInfo lease, Duration waited) {
                grants.incrementAndGet();
            }
        }));
        for (int second = 0; second < 15; second += 5) {
            timerFires(one, second);
            minHoldTimePasses();
            timerFires(two, second + 1);
        }
        timerFires(two, 16);

        assertThat(runs).containsExactly("one", "one", "one", "two");
        await().untilAsserted(() -> assertThat(grants).hasValue(2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newInstanceRunsWhenThePeriodOfTheOldOneEnds(boolean withTakeOver) throws Throwable {
        takeOver = withTakeOver;
        timerFires(one, 0);
        minHoldTimePasses();
        timerFires(two, 35);
        two.passTimeTo(DUE.plusSeconds(61));
        assertThat(runs).containsExactly("one");

        two.passTimeTo(DUE.plusSeconds(62));
        awaitRuns("one", "two");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void soItDoesIfItHasFoundTheLockTaken(boolean closes) throws Throwable {
        takeOver = false;
        timerFires(one, 0);
        minHoldTimePasses();
        try (Lease taken = one.engine.acquire(lock.minHoldTime(Duration.ZERO))) {
            timerFires(two, 10);
            assertThat(taken.isHeld()).isTrue();
        }
        if (closes) {
            two.jobs.close();
        }

        Instant end = DUE.plusSeconds(62);
        two.passTimeTo(end);
        assertThat(runs).hasSize(closes ? 1 : 2);
    }

    /** In this fixture, the store's clock is ahead too. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void jobGoesOnAfterTheClocksAreSetBack(boolean withTakeOver) throws Throwable {
        takeOver = withTakeOver;
        timerFires(one, 24 * 3600);
        minHoldTimePasses();

        timerFires(two, 0);

        assertThat(runs).containsExactly("one", "two");
    }
}
