package io.distributedlock.sample.lab.instance;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.Renewal;
import io.distributedlock.spi.support.ForwardingLockBackend;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Reports after each acquisition and renewal whether the store replied. */
final class WatchedBackend extends ForwardingLockBackend {

    private final LockBackend backend;
    private final Consumer<Boolean> replied;

    WatchedBackend(LockBackend backend, Consumer<Boolean> replied) {
        this.backend = backend;
        this.replied = replied;
    }

    @Override
    protected LockBackend delegate() {
        return backend;
    }

    @Override
    public CompletableFuture<Optional<LockGrant>> acquire(LockClaim claim) {
        return watched(backend.acquire(claim));
    }

    @Override
    public CompletableFuture<List<Renewal>> renew(List<LockGrant> grants) {
        return watched(backend.renew(grants));
    }

    private <T> CompletableFuture<T> watched(CompletableFuture<T> reply) {
        return reply.whenComplete((_, failure) -> replied.accept(failure == null));
    }
}
