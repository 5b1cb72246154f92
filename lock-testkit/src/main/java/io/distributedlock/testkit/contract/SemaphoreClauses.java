package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distributedlock.Lease;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.engine.LockEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

abstract class SemaphoreClauses extends ManagerClauses {

    private static final int PERMITS = 3;
    private static final int CALLERS = 5 * PERMITS;
    private static final int ATTEMPTS = 20;
    private static final Duration SHORT_WAIT = Duration.ofMillis(60);

    SemaphoreClauses(Supplier<Instances> instances) {
        super(instances);
    }

    private LockRequest permit() {
        return both.request().permits(PERMITS);
    }

    @Test
    @DisplayName("admits as many callers across all instances as it has permits, and no more")
    void letsInAsManyAsPermits() throws Exception {
        Set<Lease> inside = new CopyOnWriteArraySet<>();
        AtomicInteger most = new AtomicInteger();
        CountDownLatch full = new CountDownLatch(PERMITS);
        List<CompletableFuture<Boolean>> callers = new ArrayList<>();
        for (int i = 0; i < 4 * PERMITS; i++) {
            LockEngine engine = i % 2 == 0 ? one : two;
            callers.add(both.onAnotherThread(() -> {
                try (Lease lease =
                        engine.acquire(permit().waitTime(both.fixture.timeout().multipliedBy(2)))) {
                    inside.add(lease);
                    // Excludes leases that expired because the machine stalled.
                    most.accumulateAndGet(
                            (int) inside.stream().filter(Lease::isHeld).count(), Math::max);
                    full.countDown();
                    boolean allTaken = full.await(both.fixture.timeout().toNanos(), TimeUnit.NANOSECONDS);
                    both.letPass(Duration.ofMillis(100)); // gives an excess holder time to enter
                    return allTaken;
                }
            }));
        }

        try {
            for (CompletableFuture<Boolean> caller : callers) {
                assertThat(both.resultOf(caller)).as("all permits were taken").isTrue();
            }
        } finally {
            assertThat(most).as("concurrent holders").hasValueLessThanOrEqualTo(PERMITS);
        }
        assertThat(most).hasValue(PERMITS);
    }

    @Test
    @DisplayName("has a bounded number of claims in the store however many callers wait, and serves them all")
    void limitsItsClaimsInTheStore() throws Exception {
        Lease writer = two.acquire(both.request());
        LockRequest longWait = permit().waitTime(both.fixture.baseTimeout().multipliedBy(6));
        List<CompletableFuture<Long>> callers = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            callers.add(one.acquireAsync(longWait)
                    .thenCompose(lease -> lease.releaseAsync().thenApply(_ -> lease.fencingToken())));
        }
        both.awaitWaiter();

        assertThatExceptionOfType(LockNotAcquiredException.class)
                .isThrownBy(() -> one.acquire(permit().waitTime(SHORT_WAIT)));
        assertThat(two.inspect(name).waiters()).hasSizeLessThanOrEqualTo(PERMITS);

        writer.close();
        List<Long> tokens = new ArrayList<>();
        for (CompletableFuture<Long> caller : callers) {
            tokens.add(both.resultOf(caller));
        }
        assertThat(tokens).doesNotHaveDuplicates().allMatch(token -> token > writer.fencingToken());
    }

    @Test
    @DisplayName("accepts the release of a permit from any thread, once")
    void getsAPermitBackFromAnyThread() throws Exception {
        Lease permit = one.acquire(both.request().permits(1));

        assertThat(both.resultOf(both.onAnotherThread(permit::release))).isEqualTo(ReleaseOutcome.RELEASED);
        permit.release();

        Lease next = two.acquire(both.request().permits(1));
        assertThat(both.resultOf(
                        both.onAnotherThread(() -> one.tryAcquire(both.atOnce().permits(1)))))
                .isEmpty();
        next.close();
    }

    @Test
    @DisplayName("keeps no permit for a caller that gave up")
    void keepsNoPermitForCallersThatGaveUp() throws Exception {
        Lease taken = two.acquire(both.request().permits(1));
        CompletableFuture<Lease> cancelled = one.acquireAsync(both.request().permits(1));
        assertThat(both.resultOf(both.onAnotherThread(
                        () -> one.tryAcquire(both.request().permits(1).waitTime(Duration.ofMillis(100))))))
                .isEmpty();
        cancelled.cancel(true);

        taken.close();

        Lease next = one.acquire(both.request().permits(1));
        assertThat(next.isHeld()).isTrue();
    }

    @Tag("timing")
    @Test
    @DisplayName("admits callers with very short wait times, however many try")
    void admitsCallersWithShortWaits() throws Exception {
        int enough = ATTEMPTS * CALLERS / 30;
        int permits = permitsAcquiredWithShortWaits(SHORT_WAIT);
        if (permits <= enough && both.fixture.canDelayReplies()) {
            // A busy machine adds delays. Retry with longer times, which makes them insignificant.
            permits = permitsAcquiredWithShortWaits(SHORT_WAIT.multipliedBy(4));
        }
        assertThat(permits).isGreaterThan(enough);
    }

    private int permitsAcquiredWithShortWaits(Duration maxWait) throws Exception {
        if (both.fixture.canDelayReplies()) {
            both.fixture.delayReplies(maxWait.dividedBy(3));
        }
        List<CompletableFuture<Integer>> callers = new ArrayList<>();
        for (int i = 0; i < CALLERS; i++) {
            LockEngine engine = i % 2 == 0 ? one : two;
            Random random = new Random(i);
            callers.add(both.onAnotherThread(() -> {
                int permits = 0;
                for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                    Duration wait = Duration.ofNanos(random.nextLong(maxWait.toNanos()));
                    permits += acquiresPermit(engine, wait) ? 1 : 0;
                }
                return permits;
            }));
        }

        int permits = 0;
        for (CompletableFuture<Integer> caller : callers) {
            permits += both.resultOf(caller);
        }
        return permits;
    }

    /**
     * Returns whether the caller got a permit. A busy store may fail to reply within the wait time and its grace
     * period.
     */
    private boolean acquiresPermit(LockEngine engine, Duration wait) {
        try {
            Optional<Lease> permit = engine.tryAcquire(permit().waitTime(wait));
            permit.ifPresent(Lease::close);
            return permit.isPresent();
        } catch (LockBackendException _) { // no reply
            return false;
        }
    }

    @Test
    @DisplayName("counts each caller against its own permit limit")
    void countsAgainstEachClaimsLimit() throws Exception {
        List<Lease> held = new ArrayList<>();
        for (int i = 0; i < PERMITS; i++) {
            held.add(both.resultOf(one.acquireAsync(permit())));
        }
        LockRequest lowered = both.atOnce().permits(2);
        LockRequest raised = both.atOnce().permits(PERMITS + 1);

        assertThat(two.tryAcquire(lowered)).isEmpty();
        held.getFirst().close();
        assertThat(two.tryAcquire(lowered)).isEmpty();
        assertThat(two.tryAcquire(raised)).isPresent();
    }
}
