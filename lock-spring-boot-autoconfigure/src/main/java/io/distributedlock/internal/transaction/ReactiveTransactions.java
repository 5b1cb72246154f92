package io.distributedlock.internal.transaction;

import io.distributedlock.Lease;
import io.distributedlock.internal.fencing.ReactiveTransactionRegistry;
import io.distributedlock.internal.lease.GroupRelease;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionContextManager;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/** The counterpart of {@link SurroundingTransaction} for reactive transactions. */
public final class ReactiveTransactions {

    private ReactiveTransactions() {}

    /** Also true if the transaction is suspended: Spring keeps the state of both in one context. */
    public static boolean isIn(ContextView subscriber) {
        return subscriber.hasKey(TransactionContext.class);
    }

    /**
     * Releases the leases after the transaction of the subscriber, if there is one.
     *
     * @param ignoresLoss whether that transaction may commit after a lock was lost
     * @param joins tests whether the call participates in the transaction with the given name
     * @return whether a transaction will release them
     */
    public static Mono<Boolean> deferRelease(
            List<Lease> leases, boolean ignoresLoss, Predicate<@Nullable String> joins) {
        return TransactionContextManager.currentContext()
                .onErrorResume(NoTransactionException.class, _ -> Mono.empty())
                .filter(around -> around.isActualTransactionActive()
                        && around.getSynchronizations() != null
                        && joins.test(around.getCurrentTransactionName()))
                .doOnNext(around -> register(around, leases, ignoresLoss))
                .hasElement();
    }

    private static void register(TransactionContext context, List<Lease> leases, boolean ignoresLoss) {
        TransactionSynchronizationManager around = new TransactionSynchronizationManager(context);
        // Concurrent calls get their locks on different threads, and Spring's set of callbacks is not thread-safe.
        synchronized (context) {
            leases.forEach(lease -> around.registerSynchronization(new Release(around, lease, ignoresLoss)));
            OmittedCompletion.of(context).add(() -> {
                ReactiveTransactionRegistry.completed(around);
                return GroupRelease.releaseAsync(leases);
            });
        }
        ReactiveTransactionRegistry.opened(around, leases);
    }

    /** Registers itself again to become the last callback, like {@link ReleaseAfterCompletion}. */
    private static final class Release implements TransactionSynchronization {

        private final TransactionSynchronizationManager around;
        private final Lease lease;
        private final boolean ignoresLoss;
        private volatile boolean isReplaced;

        Release(TransactionSynchronizationManager around, Lease lease, boolean ignoresLoss) {
            this.around = around;
            this.lease = lease;
            this.ignoresLoss = ignoresLoss;
        }

        @Override
        public Mono<Void> beforeCommit(boolean readOnly) {
            return ignoresLoss ? Mono.empty() : Mono.fromRunnable(() -> Leases.ensureNotLost(lease));
        }

        /** The last point at which a reactive transaction accepts new callbacks. */
        @Override
        public Mono<Void> beforeCompletion() {
            return Mono.fromRunnable(() -> {
                around.registerSynchronization(new Release(around, lease, ignoresLoss));
                isReplaced = true;
            });
        }

        @Override
        public Mono<Void> afterCompletion(int status) {
            ReactiveTransactionRegistry.completed(around);
            if (isReplaced) {
                return Mono.empty();
            }
            if (status == STATUS_ROLLED_BACK) {
                lease.waiveMinHoldTime();
            }
            return Mono.fromCompletionStage(lease::releaseAsync).then();
        }
    }
}
