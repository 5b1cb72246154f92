package io.distributedlock.internal.aop;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.internal.declaration.CompletionType;
import io.distributedlock.internal.declaration.LockedMethod;
import io.distributedlock.internal.job.Firing;
import io.distributedlock.internal.job.JobBody;
import io.distributedlock.internal.job.JobRuns;
import io.distributedlock.internal.lease.CallOptions;
import io.distributedlock.internal.transaction.SurroundingTransaction;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns the scheduler's calls of locked methods into job runs. Direct calls of these methods are not runs. */
final class ScheduledCalls {

    private final Supplier<JobRuns> runs;
    private final CallThreads threads;

    ScheduledCalls(Supplier<JobRuns> runs, CallThreads threads) {
        this.runs = runs;
        this.threads = threads;
    }

    /** Acquires the locks of a call and runs its method. */
    interface Locking {

        @Nullable
        Object call(GuardedInvocation invocation) throws Throwable;
    }

    @Nullable
    Object call(GuardedInvocation invocation, Locking locking) throws Throwable {
        LockedMethod locked = invocation.locked();
        Firing current = Firing.of(locked);
        Firing firing = current == null ? Firing.attachedTo(invocation.call(), locked) : current;
        // Streams and @Async methods change threads by nature. Any other method that does has left its firing.
        if (firing == null || (current == null && !locked.completion().isStream() && !locked.isAsync())) {
            return locking.call(invocation.reportingTo(firing));
        }
        // The first of several locks has the records. It may be acquired before the others only if nobody waits.
        boolean hasRecords = invocation.requests().size() == 1
                || (Duration.ZERO.equals(invocation.requests().getFirst().waitTime()) && !locked.takesOver());
        if (!(invocation.manager() instanceof LockEngine engine) || !hasRecords) {
            if (locked.takesOver()) {
                throw locked.invalid(
                        "takeOver = true needs exactly one lock, and a LockManager that is a LockEngine",
                        "Name one lock and use a LockEngine (the default LockManager is one), or remove takeOver");
            }
            return locking.call(invocation.reportingTo(firing));
        }
        // A stream reports through its run only: it is subscribed later, when the next firing may have begun.
        return switch (locked.completion()) {
            case MONO, FLUX ->
                ReactiveRun.of(
                        invocation.method(),
                        () -> runInBackground(prepare(firing.ofSubscription(), engine, invocation, locking)));
            case FUTURE -> runInBackground(prepare(firing, engine, invocation.reportingTo(firing), locking));
            default ->
                prepare(firing, engine, invocation.reportingTo(firing), locking).execute();
        };
    }

    private Firing.Run prepare(Firing firing, LockEngine engine, GuardedInvocation invocation, Locking locking) {
        boolean isFurtherCall = !firing.enter(invocation.requests().getFirst().name());
        // All firings of a reactive method share one invocation, which keeps the failures of earlier ones.
        Body body = new Body(
                invocation, locking, isFurtherCall, isFurtherCall && invocation.failure() != null, new AtomicBoolean());
        return firing.prepare(runs.get(), engine, invocation.requests().getFirst(), body);
    }

    /** The body of a run. Waits for a returned stream or future, so that the run lasts as long as the work. */
    private record Body(
            GuardedInvocation invocation,
            Locking locking,
            boolean isFurtherCall,
            boolean isRetry,
            AtomicBoolean isStarted)
            implements JobBody {

        @Override
        public @Nullable Object run(LockRequest lock) throws Throwable {
            isStarted.set(true);
            return awaited(locking.call(invocation.again(lock)));
        }

        @Override
        public @Nullable Object onStoreFailure(LockBackendException cause) throws Throwable {
            isStarted.set(true);
            return awaited(invocation.onStoreFailure(cause, invocation::proceedAgain));
        }

        @Override
        public boolean hasRun() {
            return isStarted.get();
        }

        private @Nullable Object awaited(@Nullable Object result) throws Throwable {
            if (result == null) {
                return null; // as after a skip. The empty value of a reactive type may fail, or never complete
            }
            CompletionType completion = invocation.locked().completion();
            if (completion.isStream()) {
                ReactiveRun.await(invocation.method(), result);
            } else if (completion == CompletionType.FUTURE) {
                Futures.await(result);
            }
            return result;
        }

        @Override
        public List<LockRequest> otherLocks() {
            return invocation.requests().subList(1, invocation.requests().size());
        }

        @Override
        public CallOptions options() {
            return invocation.options();
        }

        @Override
        public boolean hasAutoMinHoldTime() {
            return invocation.locked().hasAutoMinHoldTime();
        }

        @Override
        public boolean isAsynchronous() {
            return !invocation.locked().completion().isOnOneThread();
        }

        @Override
        public boolean isInTransaction() {
            SurroundingTransaction transaction = invocation.transaction();
            return transaction != null && transaction.isActive();
        }

        @Override
        public @Nullable Object skip(LockNotAcquiredException cause) throws Throwable {
            return awaited(
                    isRetry
                            ? invocation.onContention(cause)
                            : invocation.locked().onContention(invocation.call(), cause));
        }
    }

    private CompletableFuture<@Nullable Object> runInBackground(Firing.Run run) {
        CompletableFuture<@Nullable Object> end = new CompletableFuture<>();
        threads.capture().on(threads).execute(() -> {
            try {
                run.execute();
                end.complete(null);
            } catch (Throwable failure) {
                end.completeExceptionally(failure);
            }
        });
        return end;
    }
}
