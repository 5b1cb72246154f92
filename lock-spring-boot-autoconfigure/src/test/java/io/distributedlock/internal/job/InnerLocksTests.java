package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.job.JobRecord.Outcome;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The locks that a job acquires while it runs can outlive its own lock after a crash. */
class InnerLocksTests extends JobFixture {

    /** At most a renewal interval of the default lease later than the job's. */
    private void holdInnerLockFor(Duration time) {
        Lease inner = Locking.anotherHolderOf("inner", one.engine);
        two.whileSleeping = () -> {
            if (two.sleptNanos.get() >= time.toNanos()) {
                inner.close();
            }
        };
    }

    private void workUnlessInnerLockIsTaken() {
        two.engine.tryAcquire(LockRequest.of("inner").waitTime(Duration.ZERO)).ifPresent(inner -> {
            runs.add("work");
            inner.close();
        });
    }

    @Test
    void takeoverStartsWhenTheInnerLocksHaveExpired() {
        die(DUE, dying -> holdInnerLockFor(Duration.ofSeconds(5)));

        two.runAt(DUE.plusSeconds(10), this::workUnlessInnerLockIsTaken);

        assertThat(runs).containsExactly("dying", "two", "work");
        assertThat(two.last().outcome()).isEqualTo(Outcome.DONE);
    }

    @Test
    void nextDueTimeWaitsToo() {
        lock = lock.leaseTime(Duration.ofSeconds(60));
        die(DUE, dying -> holdInnerLockFor(Duration.ofSeconds(20)));

        two.runAt(DUE.plusSeconds(60), this::workUnlessInnerLockIsTaken);

        assertThat(runs).containsExactly("dying", "two", "work");
    }

    @Test
    void waitDoesNotUseUpTheMaxHoldTime() {
        lock = lock.leaseTime(Duration.ofHours(1)).maxHoldTime(Duration.ofMinutes(1));
        die(DUE, dying -> {});

        two.runAt(
                DUE,
                () -> assertThat(two.engine.current(JOB).orElseThrow().remaining())
                        .isBetween(Duration.ofMinutes(24), Duration.ofMinutes(25)));

        assertThat(two.sleptNanos).hasValue(Duration.ofMinutes(24).toNanos());
    }

    @Test
    void shutdownEndsTheWaitAndLeavesTheRunToOthers() {
        die(DUE, dying -> {});
        two.whileSleeping = () -> two.isStopping = true;

        two.runAt(DUE);
        one.runAt(DUE);

        awaitRuns("dying", "one");
    }

    @Test
    void runsThatFollowNoCrashStartImmediately() {
        assertThatIllegalStateException()
                .isThrownBy(() -> one.runAt(DUE, () -> {
                    one.isStopping = true;
                    throw new IllegalStateException("interrupted by the shutdown");
                }));

        two.runAt(DUE);
        two.runAt(DUE.plusSeconds(60));

        assertThat(runs).containsExactly("one", "two", "two");
        assertThat(two.sleptNanos).hasValue(0);
    }
}
