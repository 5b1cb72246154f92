package io.distributedlock.recipes;

import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.spi.support.ForwardingLockBackend;
import io.distributedlock.testkit.VirtualTime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A store in which nothing expires until the test advances its time. Its grants are dated by the real clock, which the
 * engine uses: otherwise all would look expired once the test has run for a lease time.
 */
final class FrozenStore extends ForwardingLockBackend {

    private final InMemoryLockBackend store;

    FrozenStore(VirtualTime time) {
        this.store = new InMemoryLockBackend(time, time::nanoTime);
    }

    @Override
    protected LockBackend delegate() {
        return store;
    }

    @Override
    public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
        return super.acquire(claim)
                .thenApply(reply -> reply.map(grant ->
                        new LockGrant(claim, grant.token(), grant.tokens(), System.nanoTime(), claim.leaseTime())));
    }

    @Override
    public CompletableFuture<List<Renewal>> renew(List<LockGrant> grants) {
        return super.renew(grants)
                .thenApply(all -> all.stream().map(FrozenStore::datedNow).toList());
    }

    private static Renewal datedNow(Renewal renewal) {
        return renewal instanceof Renewal.Renewed renewed
                ? new Renewal.Renewed(System.nanoTime(), renewed.lease())
                : renewal;
    }
}
