package io.distributedlock.testkit.contract;

import io.distributedlock.LockInfo;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.spi.support.ForwardingLockBackend;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Delegates every call unchanged. Each subclass adds one flaw. */
class ForwardingBackend extends ForwardingLockBackend {

    final LockBackend store;

    ForwardingBackend(LockBackend store) {
        this.store = store;
    }

    @Override
    protected LockBackend delegate() {
        return store;
    }

    @Override
    public CompletableFuture<List<Renewal>> renew(List<LockGrant> grants) {
        return CompletableFuture.completedFuture(
                grants.stream().map(grant -> renew(grant)).toList());
    }

    Renewal renew(LockGrant grant) {
        return store.renew(List.of(grant)).join().get(0);
    }

    Optional<LockInfo.Holder> holderOf(String name) {
        return store.inspect(name).join().holders().stream().findFirst();
    }

    static LockClaim named(LockClaim claim, String name, String holder) {
        return new LockClaim(
                name,
                holder,
                claim.mode(),
                claim.permits(),
                claim.leaseTime(),
                claim.lockDelay(),
                claim.minHold(),
                claim.waitTime(),
                claim.tokens(),
                claim.info());
    }

    static LockGrant withToken(LockGrant grant, long token) {
        return new LockGrant(grant.claim(), token, grant.tokens(), grant.validFromNanos(), grant.lease());
    }

    static Executor in(Duration time) {
        return CompletableFuture.delayedExecutor(time.toNanos(), TimeUnit.NANOSECONDS);
    }
}
