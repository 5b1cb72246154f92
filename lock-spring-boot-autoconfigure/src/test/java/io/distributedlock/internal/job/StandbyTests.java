package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.internal.Environment;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a standby instance gives up its claim. Delayed tasks run only when the test says so. */
class StandbyTests extends JobFixture {

    private static final Executor REJECTING = _ -> {
        throw new RejectedExecutionException("shut down");
    };

    private final Queue<Runnable> delayed = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> submitted = new ConcurrentLinkedQueue<>();
    private final AtomicLong sleptNanos = new AtomicLong();
    private volatile Executor scheduler = submitted::add;
    private volatile Executor background = task -> new Thread(task).start();
    private final Instance third = new Instance("third", store.anotherClient(), task -> scheduler.execute(task));
    private final Standby standby = new Standby(
            task -> background.execute(task),
            () -> third.isStopping,
            new JobTimer(Environment.withClock(sleptNanos::get)) {
                @Override
                Executor delayed(Duration delay, Executor executor) {
                    return delayed::add;
                }

                @Override
                void sleep(Duration time) {
                    sleptNanos.addAndGet(time.toNanos());
                }
            });

    @AfterEach
    void stopTheThirdInstance() {
        third.engine.close();
    }

    private void standBy() throws NoSuchMethodException {
        PlainRunner task = third.task(() -> {});
        standby.add(task.job(), task, List.of(Due.at(DUE)));
    }

    private static Runnable next(Queue<Runnable> tasks) {
        return await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(5))
                .until(tasks::poll, Objects::nonNull);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rejectedTaskLeavesTheRunToOthers(boolean byTheScheduler) throws Exception {
        scheduler = REJECTING;
        background = byTheScheduler ? background : REJECTING;

        standBy();
        one.runAt(DUE);

        awaitRuns("one");
    }

    @Test
    void shutdownBeforeTheTaskStartsLeavesTheRunToOthers() throws Exception {
        standBy();
        Runnable takeover = next(submitted);
        third.isStopping = true;

        takeover.run();
        one.runAt(DUE);

        awaitRuns("one");
    }

    @Test
    void closedStandbyDoesNotWait() throws Exception {
        holdByADeadInstance();
        standby.close();

        standBy();

        await().untilAsserted(() -> assertThat(third.engine.waiting()).isEmpty());
    }

    @Test
    @Tag("timing") // waits a second for the lock
    void secondClaimOfABusySchedulerWaitsNeitherForItNorForInnerLocks() throws Exception {
        die(DUE, _ -> {});
        standBy();
        next(delayed).run();
        nobodyWaits();
        holdByADeadInstance();
        next(submitted).run();

        endTheDeadLease();

        Runnable takeover = next(submitted);
        nobodyWaits();
        assertThat(sleptNanos).hasValue(Duration.ofSeconds(6).toNanos());
        takeover.run();
        awaitRuns("dying", "third");
    }
}
