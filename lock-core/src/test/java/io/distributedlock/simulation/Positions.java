package io.distributedlock.simulation;

import static io.distributedlock.simulation.Scheduler.MILLIS;
import static io.distributedlock.simulation.Scheduler.SECONDS;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.support.ForwardingLockBackend;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Checks that a live waiter keeps its position. While an engine waits for a claim, the store must not drop it. Only
 * faults may let it expire, whether it is still queued or has a grant that its instance has not noticed.
 */
final class Positions {

    /** Within this time after a fault, every live waiter has polled the store. */
    private static final long RECOVERY = 10 * SECONDS;

    private static final long RECOVERED = Faults.HEALED + RECOVERY;

    private final Simulation simulation;

    /** The end of each claim's wait time in true time, by holder, until the claim is granted or withdrawn. */
    private final Map<String, Long> awaitedUntil = new HashMap<>();

    Positions(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Returns a backend that records which claims its engine waits for. */
    LockBackend observe(LockBackend backend) {
        return new ForwardingLockBackend() {

            @Override
            protected LockBackend delegate() {
                return backend;
            }

            @Override
            public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
                // The host's clock may run fast, and stores count milliseconds.
                long ends = simulation.scheduler.now() + claim.waitTime().toNanos() / 100 * 99 - 3 * MILLIS;
                awaitedUntil.merge(claim.holder(), ends, Math::min);
                return super.acquire(claim).thenApply(grant -> {
                    awaitedUntil.remove(claim.holder());
                    return grant;
                });
            }

            @Override
            public CompletableFuture<Boolean> release(LockClaim claim, Duration keep) {
                awaitedUntil.remove(claim.holder());
                return super.release(claim, keep);
            }
        };
    }

    void check(String lock, List<Store.Claim> before, List<Store.Claim> after) {
        long now = simulation.scheduler.now();
        for (Store.Claim claim : before) {
            if (awaitedUntil.getOrDefault(claim.holder(), now) <= now
                    || claim.host().hasCrashed()
                    || simulation.safety.isExcused(claim.holder())) {
                continue;
            }
            boolean lost = claim.keptUntil() > now
                    ? after.stream().noneMatch(kept -> kept.holder().equals(claim.holder()))
                    : claim.keptUntil() > RECOVERED
                            && simulation.shortPauses.nanosPausedSince(claim.keptUntil() - RECOVERY) == 0
                            && !claim.host().cpuShortage().isPresent();
            if (lost) {
                simulation.history.violation(lock, "a live waiter lost its position: %s", claim);
            }
        }
    }
}
