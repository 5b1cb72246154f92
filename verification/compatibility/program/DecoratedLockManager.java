package program;

import io.distributedlock.Lease;
import io.distributedlock.LeaseGroup;
import io.distributedlock.LeaseInfo;
import io.distributedlock.LockInfo;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;

/** A decorator that implements the methods that the released version requires. */
record DecoratedLockManager(LockManager locks) implements LockManager {

    @Override
    public Lease acquire(LockRequest request) {
        return new DecoratedLease(locks.acquire(request));
    }

    @Override
    public Optional<Lease> tryAcquire(LockRequest request) {
        return locks.tryAcquire(request).map(DecoratedLease::new);
    }

    @Override
    public CompletableFuture<Lease> acquireAsync(LockRequest request) {
        return locks.acquireAsync(request).thenApply(DecoratedLease::new);
    }

    @Override
    public LeaseGroup acquireAll(Collection<LockRequest> requests) {
        return locks.acquireAll(requests);
    }

    @Override
    public Optional<Lease> current(String name) {
        return locks.current(name);
    }

    @Override
    public Optional<Lease> current() {
        return locks.current();
    }

    @Override
    public List<LeaseInfo> held() {
        return locks.held();
    }

    @Override
    public Map<String, Integer> waiting() {
        return locks.waiting();
    }

    @Override
    public LockInfo inspect(String name) {
        return locks.inspect(name);
    }

    @Override
    public Lock asLock(String name) {
        return locks.asLock(name);
    }

    @Override
    public ReadWriteLock asReadWriteLock(String name) {
        return locks.asReadWriteLock(name);
    }
}
