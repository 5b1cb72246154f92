package io.distributedlock.internal.aop;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockManager;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.internal.Blocking;
import io.distributedlock.internal.declaration.CompletionType;
import io.distributedlock.internal.declaration.LockedMethod;
import io.distributedlock.internal.jpa.FreshReads;
import io.distributedlock.internal.jpa.FreshReads.Transaction;
import io.distributedlock.internal.lease.CallOptions.Origin;
import io.distributedlock.internal.transaction.Leases;
import io.distributedlock.internal.transaction.LockScope;
import io.distributedlock.internal.transaction.SurroundingTransaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A call whose thread blocks until the locks are granted, and holds them until the method has finished. */
record BlockingCall(GuardedInvocation invocation) {

    @Nullable
    Object run() throws Throwable {
        LockedMethod locked = invocation.locked();
        SurroundingTransaction transaction = invocation.transaction();
        SurroundingTransaction around =
                transaction == null || transaction.isSuspendedBy(locked, invocation.targetClass()) ? null : transaction;
        boolean inTransaction = around != null && around.isActive();
        if (transaction != null) {
            transaction.warnAboutLateLock(locked, invocation.targetClass(), () -> reenters(invocation));
        }
        FreshReads reads = freshReadsDue(transaction);
        Leases leases;
        try {
            leases = invocation.options(this::origin).applyTo(this::acquire);
        } catch (LockNotAcquiredException e) {
            return invocation.onContention(e);
        } catch (LockBackendException e) {
            return invocation.onStoreFailure(e, invocation::proceedAndAwait);
        }
        LockScope scope = LockScope.beginOnThread(locked, leases);
        RunningCall running = new RunningCall(invocation, scope);
        running.checkFencesBeforeCommit();
        try {
            if (reads != null) {
                reads.refresh(leases.all(), around == null ? Transaction.SUSPENDED : Transaction.OUTER);
            }
            Object result = running.run(invocation::proceedAndAwait);
            RuntimeException failure = running.completed(inTransaction);
            if (failure != null) {
                throw failure;
            }
            if (locked.completion() == CompletionType.VALUE) {
                locked.checkResult(result);
            }
            return result;
        } catch (Throwable thrown) {
            running.failed(thrown);
            throw thrown;
        } finally {
            scope.endOnThread();
            Blocking.join(scope.commitsEnded()); // the method may have stopped waiting for a reactive transaction
            leases.release(around, scope.ignoresLoss());
        }
    }

    private Origin origin() {
        Origin origin = ListenerContainers.origin();
        boolean isAwaited = invocation.locked().isAsync() && invocation.method().getReturnType() != void.class;
        return origin == Origin.OTHER && !isAwaited ? Origin.MAYBE_UNATTENDED : origin;
    }

    /** Returns {@code null} if the call reads nothing again, or only after its fence. */
    private @Nullable FreshReads freshReadsDue(@Nullable SurroundingTransaction transaction) {
        FreshReads reads = transaction == null ? null : transaction.freshReads();
        return reads != null
                        && reads.concernThread()
                        && !invocation.locked().isFencedInTransaction()
                        && !reenters(invocation)
                ? reads
                : null;
    }

    private static boolean reenters(GuardedInvocation call) {
        return call.requests().stream()
                .allMatch(request -> call.manager().current(request.name()).isPresent());
    }

    private Leases acquire() {
        LockManager manager = invocation.manager();
        List<LockRequest> requests = invocation.requests();
        return new Leases(
                requests.size() == 1
                        ? List.of(MockedBeans.requireStubbed(manager.acquire(requests.getFirst()), "acquire"))
                        : MockedBeans.requireStubbed(manager.acquireAll(requests), "acquireAll")
                                .leases());
    }
}
