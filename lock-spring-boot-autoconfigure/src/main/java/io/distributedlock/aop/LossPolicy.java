package io.distributedlock.aop;

import io.distributedlock.Lease;
import io.distributedlock.LockListener;
import io.distributedlock.LockLostException;
import io.distributedlock.LossReason;
import io.distributedlock.aop.declaration.LockedMethod;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;

/** Decides what a lock that was lost during a call means for the caller. */
final class LossPolicy {

    private static final Logger log = LoggerFactory.getLogger(LossPolicy.class);

    private static final String DONE =
            "had completed by then, and its work is done; another holder may have done the same at the same time";

    /** How far the call had come when the loss was noticed. */
    enum Outcome {
        COMPLETED(DONE),

        /** As before, and its own transaction committed while the locks were held. */
        COMMITTED(DONE),

        IN_TRANSACTION("had completed by then, but the transaction around it had not, and this exception rolls it back;"
                + " another holder may have worked at the same time"),

        INTERRUPTED("was interrupted because of it; another holder may have worked at the same time"),

        FAILED("had failed by then; another holder may have worked at the same time");

        private final String meaning;

        Outcome(String meaning) {
            this.meaning = meaning;
        }
    }

    private final @Nullable SurroundingTransaction transaction;
    private final ObjectProvider<LockListener> listeners;

    LossPolicy(@Nullable SurroundingTransaction transaction, ObjectProvider<LockListener> listeners) {
        this.transaction = transaction;
        this.listeners = listeners;
    }

    /** What a call whose method has completed must throw instead of returning its result; {@code null} for nothing. */
    @Nullable
    RuntimeException atEnd(GuardedInvocation invocation, LockScope scope, Outcome outcome) {
        RuntimeException unfenced = unfenced(scope, scope.unfenced());
        if (unfenced != null) {
            suppress(scope, unfenced);
            return unfenced;
        }
        LockLostException lost = scope.ignoresLoss() ? null : loss(scope, outcome);
        if (lost != null && outcome == Outcome.COMMITTED && isBegunBy(invocation)) {
            reportAfterCommit(invocation, lost);
            return null;
        }
        return lost;
    }

    /** Lets the commit of the method's own transaction fail if no fence was entered by then. */
    void checkFencesBeforeCommit(GuardedInvocation invocation, LockScope scope) {
        if (transaction != null && invocation.locked().isFencedManually()) {
            transaction.nameOfOwn(invocation.locked(), invocation.targetClass()).ifPresent(scope::endsWith);
        }
    }

    /** @param leases that have entered no fence; {@code null} is returned if there are none */
    static @Nullable RuntimeException unfenced(LockScope scope, List<Lease> leases) {
        return leases.isEmpty()
                ? null
                : new IllegalStateException(
                        "guarantee = CORRECTNESS with fencing = MANUAL on %s: the method has entered no fence with its lease of lock '%s', or only in a transaction that was rolled back, so its writes are not protected. Call Fence.enter(resource, lease) before the first read, or use fencing = TRANSACTION."
                                .formatted(scope.locked(), leases.get(0).name()));
    }

    /** The exception of the method wins; a loss is added to it. */
    static void suppress(LockScope scope, Throwable thrown) {
        LockLostException lost =
                scope.ignoresLoss() || thrown instanceof LockLostException ? null : loss(scope, Outcome.FAILED);
        if (lost != null) {
            thrown.addSuppressed(lost);
        }
    }

    /** For a call that is ended because of a loss; {@code null} if no lock was lost. */
    static @Nullable LockLostException interrupted(LockScope scope) {
        return loss(scope, Outcome.INTERRUPTED);
    }

    private static @Nullable LockLostException loss(LockScope scope, Outcome outcome) {
        LockedMethod locked = scope.locked();
        for (Lease lease : scope.leases().all()) {
            LockLostException lost = Leases.lossOf(lease);
            if (lost != null && !isIntended(lost, scope, outcome)) {
                return new LockLostException(
                        lost.lockName(),
                        "%s. %s %s".formatted(lost.getMessage(), locked, outcome.meaning),
                        lost.fencingToken(),
                        lost.reason());
            }
        }
        return null;
    }

    /** A method that closes the context gives up its locks. An open transaction must not commit without them. */
    private static boolean isIntended(LockLostException lost, LockScope scope, Outcome outcome) {
        return lost.reason() == LossReason.SHUTDOWN
                && scope.closesContext()
                && (outcome == Outcome.COMPLETED || outcome == Outcome.COMMITTED);
    }

    private boolean isBegunBy(GuardedInvocation invocation) {
        return transaction != null && transaction.isBegunBy(invocation.locked(), invocation.targetClass());
    }

    /** The work is committed and valid: an exception would say that it has to be repeated. */
    private void reportAfterCommit(GuardedInvocation invocation, LockLostException lost) {
        log.warn(
                "{} had committed its transaction when lock '{}' (fencing token {}) was lost: {}. Its work is valid:"
                        + " no other holder can have had the lock before the commit.",
                invocation.locked(),
                lost.lockName(),
                lost.fencingToken(),
                lost.reason());
        invocation.requests().stream()
                .filter(request -> request.name().equals(lost.lockName()))
                .forEach(request -> notifyListeners(listener -> listener.lostAfterCommit(request, lost)));
    }

    void notifyListeners(Consumer<LockListener> event) {
        listeners.orderedStream().forEach(listener -> {
            try {
                event.accept(listener);
            } catch (RuntimeException e) {
                log.warn("A LockListener failed; the call is not affected: {}", listener, e);
            }
        });
    }
}
