package io.distributedlock.engine;

import io.distributedlock.Lease;
import io.distributedlock.LockException;
import io.distributedlock.internal.store.Causes;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Acquires one lock for a caller that gets a future. Repeats the request if a grant is lost before its delivery. */
final class AsyncAcquisition<L extends Lease> {

    private final ResolvedRequest wanted;
    private final Acquirer.Held held;
    private final Function<ActiveLease, L> handleOf;
    private final Acquirer acquirer;
    private final Listeners listeners;
    private final EngineClock clock;
    private final ClockReading start;
    private final ClaimFuture<L> future = new ClaimFuture<>(this::withdraw);
    private volatile @Nullable Waiter pending;

    AsyncAcquisition(
            ResolvedRequest wanted,
            Acquirer.Held held,
            Function<ActiveLease, L> handleOf,
            Acquirer acquirer,
            Listeners listeners,
            EngineClock clock) {
        this.wanted = wanted;
        this.held = held;
        this.handleOf = handleOf;
        this.acquirer = acquirer;
        this.listeners = listeners;
        this.clock = clock;
        this.start = clock.now();
    }

    /** @param request the wanted request, already announced to listeners */
    CompletableFuture<L> begin(ResolvedRequest request) {
        send(request, start);
        return future;
    }

    private void withdraw() {
        Waiter waiter = pending;
        if (waiter != null) {
            acquirer.cancel(waiter);
        }
    }

    private void send(ResolvedRequest request, ClockReading since) {
        try {
            acquirer.admit(request, 1);
        } catch (LockException e) {
            refuse(request, since, e); // on this thread: rejections must not pile up in a queue
            return;
        }
        Waiter waiter;
        try {
            waiter = acquirer.enter(request, held, since);
        } catch (Throwable e) {
            acquirer.leave(request, 1);
            throw e;
        }
        pending = waiter;
        if (future.isSettled()) {
            withdraw();
        }
        waiter.result()
                .whenCompleteAsync(
                        (lease, failure) -> {
                            acquirer.leave(request, 1);
                            if (lease == null) {
                                refuse(request, since, Causes.unwrap(failure));
                            } else {
                                granted(lease, since);
                            }
                        },
                        listeners::callBack);
    }

    private void granted(ActiveLease lease, ClockReading since) {
        if (!acquirer.deliver(lease, since)) {
            repeat(lease);
            return;
        }
        L handle = handleOf.apply(lease);
        if (!future.grant(handle)) {
            handle.waiveMinHoldTime();
            handle.release();
        }
    }

    private void repeat(ActiveLease lost) {
        if (future.isSettled()) {
            return;
        }
        ResolvedRequest request = listeners.requested(wanted);
        ClockReading since = clock.now();
        try {
            send(acquirer.withinTimeLeft(request, start, lost), since);
        } catch (Throwable e) { // the caller waits for the future only
            refuse(request, since, e);
        }
    }

    private void refuse(ResolvedRequest request, ClockReading since, Throwable cause) {
        if (cause instanceof LockException failure) {
            acquirer.notAcquired(request, since, failure);
        } else {
            acquirer.cancelled(request);
        }
        future.refuse(cause);
    }
}
