package io.distributedlock.recipes.guide;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import java.time.Duration;
import java.util.List;

class LocksInCode {

    private final LockManager locks;

    LocksInCode(LockManager locks) {
        this.locks = locks;
    }

    @SuppressWarnings({"CheckReturnValue", "FutureReturnValueIgnored", "resource"}) // only lists the API
    void all() {
        locks.withLock(LockRequest.of("stock:42"), () -> reserve(42));

        try (Lease lease = locks.acquire(LockRequest.of("stock:42").waitTime(Duration.ofSeconds(2)))) {
            lease.ensureHeld();
        }

        locks.tryAcquire(LockRequest.of("stock:42"));
        locks.acquireAll(List.of(LockRequest.of("a"), LockRequest.of("b")));
        locks.acquireAsync(LockRequest.of("stock:42"));
        locks.startCall(List.of(LockRequest.of("a")));
        locks.asLock("stock:42");
        locks.inspect("stock:42");
    }

    void longWork() {
        locks.currentAll().forEach(lease -> lease.extend(Duration.ofMinutes(10)));
        locks.currentAll().forEach(Lease::ensureHeld);
    }

    private void reserve(int article) {
        if (article < 0) {
            throw new IllegalArgumentException("No such article: " + article);
        }
    }
}
