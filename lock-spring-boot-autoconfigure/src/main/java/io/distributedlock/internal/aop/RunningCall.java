package io.distributedlock.internal.aop;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LossReason;
import io.distributedlock.internal.transaction.Leases;
import io.distributedlock.internal.transaction.LockScope;
import io.distributedlock.internal.transaction.SurroundingTransaction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call that holds its locks. Decides how the call ends, whatever the method's return type: with its result, with the
 * method's exception, or with an exception for a lost lock or a missing fence. {@link BlockingCall}, {@link FutureCall}
 * and {@link LockedStream} report what happened, deliver the outcome and release the locks.
 *
 * <p>Separate from {@link LockScope}, which later asynchronous calls may still reference: the invocation's arguments
 * must not stay reachable through them.
 */
final class RunningCall {

    private static final Logger log = LoggerFactory.getLogger(RunningCall.class);

    /** The state of the method when a loss was detected. */
    private enum State {
        COMPLETED(
                "had completed by then, and its work is done; another holder may have done the same at the same time"),

        IN_TRANSACTION("had completed by then, but the transaction around it had not, and this exception rolls it back;"
                + " another holder may have worked at the same time"),

        INTERRUPTED("was interrupted because of it; another holder may have worked at the same time"),

        FAILED("had failed by then; another holder may have worked at the same time");

        private final String description;

        State(String description) {
            this.description = description;
        }
    }

    private final GuardedInvocation invocation;
    private final LockScope scope;
    private final MethodFutures futures = new MethodFutures();
    private final MethodCheck methodCheck;

    RunningCall(GuardedInvocation invocation, LockScope scope) {
        this.invocation = invocation;
        this.scope = scope;
        this.methodCheck = new MethodCheck(invocation.locked(), scope.leases(), futures);
        MethodCheck.attach(invocation.call(), methodCheck);
    }

    GuardedInvocation invocation() {
        return invocation;
    }

    LockScope scope() {
        return scope;
    }

    MethodFutures futures() {
        return futures;
    }

    MethodCheck methodCheck() {
        return methodCheck;
    }

    /**
     * Makes the commit of the method's own transaction fail if no fence was entered by then. Not for methods that
     * return a future, which may enter the fence after that commit.
     */
    void checkFencesBeforeCommit() {
        SurroundingTransaction transaction = invocation.transaction();
        if (transaction != null && invocation.locked().isFencedManually()) {
            transaction
                    .ownTransactionName(invocation.locked(), invocation.targetClass())
                    .ifPresent(scope::endsWith);
        }
    }

    /** The method, with its inner advice. */
    interface Work {
        @Nullable
        Object run() throws Throwable;
    }

    /** Runs the work on the calling thread. With {@code onLoss = INTERRUPT}, a loss interrupts that thread. */
    @Nullable
    Object run(Work work) throws Throwable {
        scope.checkBeforeMethod();
        if (!invocation.locked().interruptsOnLoss()) {
            return work.run();
        }
        LossInterrupt interrupt = LossInterrupt.of(scope.leases().all());
        try (interrupt) {
            return work.run();
        } catch (InterruptedException e) {
            LockLostException lost = interrupt.hasFired() ? interrupted() : null;
            if (lost == null) {
                throw e;
            }
            lost.addSuppressed(e);
            throw lost;
        }
    }

    /**
     * Reports that the work has completed normally.
     *
     * @param inTransaction whether a surrounding transaction can still be rolled back
     * @return the exception that replaces the result, to be passed to {@link #failed}; {@code null} if there is none
     */
    @Nullable
    RuntimeException completed(boolean inTransaction) {
        return inTransaction ? check(State.IN_TRANSACTION, false) : check(State.COMPLETED, scope.hasCommitted());
    }

    /** Like {@link #completed}, for work that continued after the method returned, and so outside its transaction. */
    @Nullable
    RuntimeException completedLater() {
        return check(State.COMPLETED, false);
    }

    /** Returns the exception for a call that is aborted because of a loss; {@code null} if no lock was lost. */
    @Nullable
    LockLostException interrupted() {
        return loss(State.INTERRUPTED);
    }

    /**
     * Reports that the call ends with an exception. Waives {@code minHoldTime}, so that the call can be retried
     * immediately. If the work did not succeed and a lock was lost, adds the loss as a suppressed exception.
     */
    void failed(Throwable thrown) {
        scope.leases().waiveMinHoldTimes();
        invocation.recordFailure(thrown);
        if (scope.hasSucceeded() || scope.ignoresLoss() || thrown instanceof LockLostException) {
            return;
        }
        LockLostException lost = loss(State.FAILED);
        if (lost != null) {
            thrown.addSuppressed(lost);
        }
    }

    /** @param hasCommitted whether a transaction committed under the locks, and no work continued asynchronously */
    private @Nullable RuntimeException check(State state, boolean hasCommitted) {
        RuntimeException unfenced = scope.missingFence();
        if (unfenced != null) {
            return unfenced;
        }
        LockLostException lost = scope.ignoresLoss() ? null : loss(state);
        if (lost != null) {
            if (!hasCommitted || !beginsTransaction()) {
                return lost;
            }
            reportAfterCommit(lost);
        }
        scope.succeeded();
        invocation.returned(true);
        return null;
    }

    private @Nullable LockLostException loss(State state) {
        for (Lease lease : scope.leases().all()) {
            LockLostException lost = Leases.lossOf(lease);
            if (lost != null && !isIntended(lost, state)) {
                return new LockLostException(
                        lost.lockName(),
                        "%s. %s %s".formatted(lost.getMessage(), invocation.locked(), state.description),
                        lost.fencingToken(),
                        lost.reason(),
                        lost.getCause());
            }
        }
        return null;
    }

    /** A method that closes the context gives up its locks. An open transaction must not commit without them. */
    private boolean isIntended(LockLostException lost, State state) {
        return lost.reason() == LossReason.SHUTDOWN && scope.closesContext() && state == State.COMPLETED;
    }

    private boolean beginsTransaction() {
        SurroundingTransaction transaction = invocation.transaction();
        return transaction != null && transaction.isBegunBy(invocation.locked(), invocation.targetClass());
    }

    /** The work is committed, and an exception would make the caller retry it. */
    private void reportAfterCommit(LockLostException lost) {
        log.warn(
                "{} had committed its transaction when lock '{}' (fencing token {}) was found to be lost: {}."
                        + " If the commit was slow, another holder may have worked meanwhile:"
                        + " use guarantee = CORRECTNESS",
                invocation.locked(),
                lost.lockName(),
                lost.fencingToken(),
                lost.reason());
        invocation.requests().stream()
                .filter(request -> request.name().equals(lost.lockName()))
                .forEach(request -> invocation.listeners().publish(each -> each.lostAfterCommit(request, lost)));
    }
}
