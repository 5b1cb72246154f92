package io.distributedlock.engine;

import io.distributedlock.LeaseInfo;
import io.distributedlock.LockException;
import io.distributedlock.LockInfo;
import io.distributedlock.LockListener;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.internal.Durations;
import io.distributedlock.internal.store.Causes;
import io.distributedlock.spi.LockBackend;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs at DEBUG which locks are waited for, acquired, rejected and released. */
record LockLog(LockBackend backend) implements LockListener {

    private static final Logger log = LoggerFactory.getLogger(LockLog.class);

    boolean isOn() {
        return log.isDebugEnabled();
    }

    @Override
    public void waiting(LockRequest request, @Nullable LockInfo lock) {
        Duration wait = Objects.requireNonNull(request.waitTime());
        String reason = lock == null ? "holder not known yet" : LockExceptions.heldBy(lock);
        log.debug("Waiting up to {} for lock '{}': {}", Durations.format(wait), request.name(), reason);
    }

    @Override
    public void acquired(LeaseInfo lease, Duration waited) {
        log.debug(
                "Acquired lock '{}' after {} with fencing token {}",
                lease.name(),
                Durations.approximately(waited),
                lease.fencingToken());
    }

    /** Looks up the holder in the store, because a caller that does not wait is rejected without a lookup. */
    @Override
    public void notAcquired(LockRequest request, Duration waited, LockException cause) {
        if (cause instanceof LockNotAcquiredException) {
            withHolder(
                    request.name(),
                    holder -> log.debug(
                            "Did not acquire lock '{}' after {}: {}",
                            request.name(),
                            Durations.approximately(waited),
                            holder));
        } else {
            log.debug("{}", cause.getMessage());
        }
    }

    @Override
    public void renewalFailed(LeaseInfo lease, Throwable cause) {
        log.debug(
                "Could not renew lock '{}', which expires in {}: {}",
                lease.name(),
                Durations.approximately(lease.remaining()),
                Causes.reasons(cause));
    }

    @Override
    public void released(LeaseInfo lease, Duration held, ReleaseOutcome outcome) {
        log.debug("Released lock '{}' after {}: {}", lease.name(), Durations.approximately(held), outcome);
    }

    private void withHolder(String name, Consumer<String> line) {
        var _ = CompletableFuture.completedFuture(name)
                .thenCompose(backend::inspect)
                .whenComplete((lock, failure) -> line.accept(LockExceptions.heldBy(failure == null ? lock : null)));
    }
}
