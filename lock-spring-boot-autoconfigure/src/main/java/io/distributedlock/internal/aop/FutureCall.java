package io.distributedlock.internal.aop;

import io.distributedlock.LeaseGroup;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockLostException;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.internal.Blocking;
import io.distributedlock.internal.declaration.LockedMethod;
import io.distributedlock.internal.transaction.Leases;
import io.distributedlock.internal.transaction.LockScope;
import io.distributedlock.internal.transaction.SurroundingTransaction;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call of a method that returns a future. The caller gets a future immediately. Once the locks are granted, the
 * method runs on another thread, outside the caller's transaction. The locks are held until the method's future
 * completes, even if the caller cancels.
 */
final class FutureCall {

    private static final Logger log = LoggerFactory.getLogger(FutureCall.class);

    /** The calls in this JVM that hold their locks or are delivering their result, except those of jobs. */
    private static final LongAdder WORKING = new LongAdder();

    private final GuardedInvocation invocation;
    private final Executor threads;
    private final CallerContext caller;
    private final CompletableFuture<@Nullable Object> result = new CompletableFuture<>();

    /** The outcome of a call that a loss has interrupted, however its work ends. */
    private volatile @Nullable LockLostException interruption;

    FutureCall(GuardedInvocation invocation, CallThreads threads) {
        this.invocation = invocation;
        this.threads = threads;
        this.caller = threads.capture(invocation);
    }

    static boolean isAnyWorking() {
        return WORKING.sum() > 0;
    }

    CompletableFuture<@Nullable Object> run() {
        SurroundingTransaction transaction = invocation.transaction();
        if (transaction != null) {
            transaction.refuseToJoin(invocation.locked(), invocation.targetClass());
        }
        AsyncCall call = AsyncCall.start(invocation, ListenerContainers.origin());
        call.granted()
                .whenCompleteAsync(
                        (leases, _) -> granted(call, leases), new Continuations(threads, on -> on).afterEngine());
        // A caller that cancels the future, or lets it time out, no longer wants the locks.
        result.whenComplete((_, _) -> call.granted().cancel(true));
        return result;
    }

    private void granted(AsyncCall call, @Nullable LeaseGroup leases) {
        try {
            caller.run(() -> granted(call));
        } catch (Throwable unexpected) {
            if (leases != null) {
                new Leases(leases.leases()).releaseUnused();
            }
            result.completeExceptionally(unexpected);
        }
    }

    private void granted(AsyncCall call) {
        Leases leases;
        try {
            leases = new Leases(Blocking.join(call.granted()).leases());
        } catch (CompletionException | CancellationException e) {
            notAcquired(Futures.reason(e));
            return;
        }
        if (result.isDone()) {
            leases.releaseUnused();
        } else {
            work(call, leases);
        }
    }

    private void notAcquired(Throwable failure) {
        try {
            if (failure instanceof LockNotAcquiredException contended) {
                Futures.ofResult(invocation.onContention(contended)).whenComplete(this::complete);
            } else if (failure instanceof LockBackendException store && !result.isDone()) {
                Futures.ofResult(invocation.onStoreFailure(store, invocation::proceedAgain))
                        .whenComplete(this::complete);
            } else {
                result.completeExceptionally(failure);
            }
        } catch (Throwable thrown) {
            result.completeExceptionally(thrown);
        }
    }

    private void work(AsyncCall call, Leases leases) {
        LockedMethod locked = invocation.locked();
        LockScope scope = call.begin(locked, leases);
        RunningCall running = new RunningCall(invocation, scope);
        int counts = locked.isScheduled() ? 0 : 1;
        WORKING.add(counts);
        FutureWork work = FutureWork.start(call, running);
        boolean alreadyDone = work.end().isDone();
        Executor later = caller.on(ListenerContainers.continuing(call.origin(), threads));
        LossWatch watch = locked.interruptsOnLoss()
                ? LossWatch.of(scope.leases().all(), () -> later.execute(() -> interrupt(work, later)))
                : null;
        if (!alreadyDone) {
            result.whenComplete((_, _) -> stopAtALoss(work, later));
        }
        work.end().whenComplete((value, reported) -> {
            // After a loss, a fallback may have turned the cancellation into another outcome.
            Throwable failure = scope.isCancelled() ? new CancellationException() : reported;
            Throwable thrown = failure == null ? completed(running, value, alreadyDone) : failed(running, failure);
            CompletableFuture<?> ofMethod = running.futures().ended();
            // If advice or a commit has ended the call before its method, the caller does not wait for the release.
            boolean awaitsRelease = ofMethod.isDone();
            CompletableFuture<?> released = ofMethod.thenCompose(_ -> release(scope, watch, failure));
            CompletableFuture<?> delivered =
                    (awaitsRelease ? released : work.end()).whenCompleteAsync((_, _) -> complete(value, thrown), later);
            // Until then, a request could not tell that it has used a lock.
            CompletableFuture.allOf(released, delivered).whenComplete((_, _) -> WORKING.add(-counts));
        });
    }

    /** Work that its caller has abandoned goes on only under its locks, and those of the calls around it. */
    private void stopAtALoss(FutureWork work, Executor later) {
        if (!work.end().isDone() && interruption == null) {
            LossWatch watch =
                    LossWatch.of(work.running().scope().leasesWithOuter(), () -> later.execute(work::interrupt));
            work.end().whenComplete((_, _) -> watch.close());
        }
    }

    private static CompletableFuture<Void> release(
            LockScope scope, @Nullable LossWatch watch, @Nullable Throwable failure) {
        if (watch != null) {
            watch.close();
        }
        return (failure instanceof CancellationException ? scope.cancel() : scope.commitsEnded()).thenCompose(_ -> {
            scope.end();
            return scope.leases().releaseAsync();
        });
    }

    private void interrupt(FutureWork work, Executor later) {
        LockLostException lost = work.running().interrupted();
        if (lost != null) {
            interruption = lost;
            later.execute(work::interrupt); // the callbacks of the caller may block, and so may those of the work
            result.completeExceptionally(lost);
        }
    }

    /** @param alreadyDone whether the future was already complete when the method returned */
    private static @Nullable Throwable completed(RunningCall running, @Nullable Object value, boolean alreadyDone) {
        Throwable failure;
        try {
            running.invocation().locked().checkResult(value);
            failure = alreadyDone ? running.completed(false) : running.completedLater();
        } catch (RuntimeException | Error unexpected) {
            failure = unexpected; // the locks still have to be released
        }
        return failure == null ? null : failed(running, failure);
    }

    private static Throwable failed(RunningCall running, Throwable failure) {
        try {
            running.failed(failure);
            return failure;
        } catch (RuntimeException | Error unexpected) {
            return unexpected; // the locks still have to be released
        }
    }

    private void complete(@Nullable Object value, @Nullable Throwable thrown) {
        Throwable failure = interruption == null ? thrown : interruption;
        if (failure == null) {
            result.complete(value);
        } else if (!result.completeExceptionally(failure) && interruption == null) {
            log.error("{} failed after its caller had stopped waiting", invocation.locked(), failure);
        }
    }
}
