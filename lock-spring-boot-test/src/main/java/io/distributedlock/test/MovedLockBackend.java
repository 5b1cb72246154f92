package io.distributedlock.test;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.spi.support.ForwardingLockBackend;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A backend whose store runs on a {@link MovableClock}. Converts lease times to the system clock, which the engine
 * uses.
 */
final class MovedLockBackend extends ForwardingLockBackend {

    private final LockBackend locks;
    private final MovableClock clock;

    MovedLockBackend(LockBackend locks, MovableClock clock) {
        this.locks = locks;
        this.clock = clock;
    }

    @Override
    protected LockBackend delegate() {
        return locks;
    }

    @Override
    public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
        return locks.acquire(claim)
                .thenApply(granted -> granted.map(grant -> new LockGrant(
                        grant.claim(),
                        grant.token(),
                        grant.tokens(),
                        clock.toSystem(grant.validFromNanos()),
                        grant.lease())));
    }

    @Override
    public CompletableFuture<List<Renewal>> renew(List<LockGrant> grants) {
        return locks.renew(grants)
                .thenApply(renewals -> renewals.stream().map(this::toSystem).toList());
    }

    private Renewal toSystem(Renewal renewal) {
        return renewal instanceof Renewal.Renewed renewed
                ? new Renewal.Renewed(clock.toSystem(renewed.validFromNanos()), renewed.lease())
                : renewal;
    }
}
