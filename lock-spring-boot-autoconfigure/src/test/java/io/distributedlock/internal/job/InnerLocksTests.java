package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.job.JobRecord.Outcome;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.spi.support.ForwardingLockBackend;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    private void standByAt(Instant time, Work work) {
        holdByADeadInstance();
        two.runAt(time, work);
        endTheDeadLease();
    }

    @Test
    void takeoverStartsWhenTheInnerLocksHaveExpired() {
        die(DUE, _ -> holdInnerLockFor(Duration.ofSeconds(5)));

        standByAt(DUE.plusSeconds(10), this::workUnlessInnerLockIsTaken);

        awaitRuns("dying", "two", "work");
        nobodyWaits();
        assertThat(two.last().outcome()).isEqualTo(Outcome.DONE);
    }

    @Test
    void claimThatIsLostDuringTheWaitIsSentAgain() {
        die(DUE, _ -> {});
        two.whileSleeping = () -> {
            if (two.sleptNanos.get() == Duration.ofSeconds(1).toNanos()) {
                two.engine.forceRelease(JOB);
            }
        };

        standByAt(DUE, () -> runs.add("holds " + two.engine.held().size()));

        awaitRuns("dying", "two", "holds 1");
        assertThat(two.sleptNanos).hasValue(Duration.ofSeconds(1 + 6).toNanos());
    }

    @Test
    void nextDueTimeWaitsToo() {
        lock = lock.leaseTime(Duration.ofMinutes(3));
        die(DUE, _ -> holdInnerLockFor(Duration.ofSeconds(20)));

        standByAt(DUE.plusSeconds(60), this::workUnlessInnerLockIsTaken);

        awaitRuns("dying", "two", "work");
    }

    @Test
    void waitDoesNotUseUpTheMaxHoldTime() {
        lock = lock.leaseTime(Duration.ofHours(1)).maxHoldTime(Duration.ofMinutes(1));
        die(DUE, _ -> {});
        CompletableFuture<Duration> remaining = new CompletableFuture<>();

        standByAt(
                DUE,
                () -> remaining.complete(two.engine.current(JOB).orElseThrow().remaining()));

        await().until(remaining::isDone);
        assertThat(remaining.join()).isBetween(Duration.ofMinutes(8), Duration.ofMinutes(9));
        assertThat(two.sleptNanos).hasValue(Duration.ofMinutes(8).toNanos());
    }

    @Test
    void shutdownEndsTheWaitAndLeavesTheRunToOthers() {
        die(DUE, _ -> {});
        two.whileSleeping = () -> two.isStopping = true;

        standByAt(DUE, () -> {});
        await().until(() -> two.isStopping);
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

        standByAt(DUE, () -> {});

        awaitRuns("one", "two");
        assertThat(two.sleptNanos).hasValue(0);
    }

    /** A wait would stop all tasks of the scheduler, and a standby would repeat an aspect's calls for other tenants. */
    @Test
    void firingThatFindsTheLockFreeStartsImmediately() {
        die(DUE, _ -> {});

        two.runAt(DUE.plusSeconds(60));

        assertThat(runs).containsExactly("dying", "two");
        assertThat(two.sleptNanos).hasValue(0);
    }

    @Test
    void standbyDoesNotOccupyTheScheduler() {
        die(DUE, _ -> {});
        List<Runnable> submitted = new CopyOnWriteArrayList<>();
        Instance third = new Instance("third", store.anotherClient(), submitted::add);

        holdByADeadInstance();
        third.runAt(DUE);
        endTheDeadLease();
        await().until(() -> !submitted.isEmpty());
        third.engine.close();

        assertThat(third.sleptNanos).hasValue(Duration.ofSeconds(6).toNanos());
        assertThat(runs).containsExactly("dying");
    }

    @Test
    void instanceThatHasLostTheLockDoesNotWaitForItself() {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        assertThatIllegalStateException()
                .isThrownBy(() -> one.runAt(DUE, () -> {
                    if (isFirst.getAndSet(false)) {
                        one.engine.forceRelease(JOB);
                        throw new IllegalStateException("lost");
                    }
                }));

        awaitRuns("one", "one");
        assertThat(one.sleptNanos).hasValue(0);
    }

    /** A session keeps the lease short. A hand-over shortens it only until the first renewal, which may be late. */
    @ParameterizedTest
    @CsvSource({"PT15S, PT10S", "PT6M, PT48S"})
    @Tag("timing")
    void waitFollowsTheLeaseThatTheStoreRenews(Duration renewed, Duration expected) {
        lock = lock.leaseTime(Duration.ofMinutes(6));
        die(DUE, _ -> {});
        ShortLeases client = new ShortLeases(store.anotherClient());
        Instance third = new Instance("third", client);
        third.whileSleeping = () -> {
            if (third.sleptNanos.get() == Duration.ofSeconds(10).toNanos()) {
                await().atMost(Duration.ofSeconds(30)).until(() -> client.reply.getNumberOfDependents() > 0);
                client.reply.complete(List.of(new Renewal.Renewed(System.nanoTime(), renewed)));
            }
        };
        holdByADeadInstance();
        third.runAt(DUE);

        endTheDeadLease();

        awaitRuns("dying", "third");
        third.engine.close();
        assertThat(third.sleptNanos).hasValue(expected.toNanos());
    }

    private static final class ShortLeases extends ForwardingLockBackend {
        final CompletableFuture<List<Renewal>> reply = new CompletableFuture<>();
        private final LockBackend store;

        ShortLeases(LockBackend store) {
            this.store = store;
        }

        @Override
        protected LockBackend delegate() {
            return store;
        }

        @Override
        public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
            return super.acquire(claim)
                    .thenApply(reply -> reply.map(grant -> new LockGrant(
                            claim, grant.token(), grant.tokens(), grant.validFromNanos(), Duration.ofSeconds(15))));
        }

        @Override
        public CompletableFuture<List<Renewal>> renew(List<LockGrant> grants) {
            return reply;
        }
    }
}
