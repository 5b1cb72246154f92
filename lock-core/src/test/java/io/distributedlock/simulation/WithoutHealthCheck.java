package io.distributedlock.simulation;

import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.support.ForwardingLockBackend;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Passes the engine's check at startup without a request, because health checks use the system's clock and ids. */
final class WithoutHealthCheck extends ForwardingLockBackend {

    private final LockBackend backend;

    WithoutHealthCheck(LockBackend backend) {
        this.backend = backend;
    }

    @Override
    protected LockBackend delegate() {
        return backend;
    }

    @Override
    public CompletableFuture<BackendStatus> check() {
        return CompletableFuture.completedFuture(new BackendStatus(Duration.ZERO, null, null, List.of()));
    }
}
