package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distributedlock.Lease;
import io.distributedlock.LockDeadlockException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class DeadlockClauses extends ManagerClauses {

    private static final int ROUNDS = Integer.getInteger("contract.deadlocks", 1);

    DeadlockClauses(Supplier<Instances> instances) {
        super(instances);
    }

    @Test
    @DisplayName("are resolved: one fails, and the other proceeds")
    void failOneOfTheCalls() throws Exception {
        assumeTrue(both.fixture.hasFairQueue(), "this store does not list waiters");
        for (int round = 0; round < ROUNDS; round++) {
            CyclicBarrier bothHoldOne = new CyclicBarrier(2);

            CompletableFuture<Boolean> first = takeBoth(one, 1, 2, bothHoldOne);
            CompletableFuture<Boolean> second = takeBoth(two, 2, 1, bothHoldOne);

            assertThat(both.resultOf(first)).as("round %s", round).isNotEqualTo(both.resultOf(second));
        }
    }

    /** Returns whether the call acquired both locks. */
    private CompletableFuture<Boolean> takeBoth(LockEngine engine, int outer, int inner, CyclicBarrier bothHoldOne) {
        Duration longerThanTheTest = Duration.ofHours(1);
        LockRequest next = both.request(inner).waitTime(longerThanTheTest);
        return both.onAnotherThread(() -> {
            try (Lease first = engine.acquire(both.request(outer))) {
                bothHoldOne.await(both.fixture.timeout().toNanos(), TimeUnit.NANOSECONDS);
                try (Lease second = engine.acquire(next)) {
                    return first.isHeld() && second.isHeld();
                }
            } catch (LockDeadlockException _) { // ended
                return false;
            }
        });
    }
}
