package io.distributedlock.overlap;

import io.distributedlock.internal.Blocking;
import java.util.function.Supplier;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Transaction managers whose commit and rollback last until the test lets the work go on. */
final class SlowTransactions {

    private SlowTransactions() {}

    @SuppressWarnings("serial")
    static final class OnThread extends AbstractPlatformTransactionManager {

        private final Supplier<Work> work;

        OnThread(Supplier<Work> work) {
            this.work = work;
        }

        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            Blocking.join(work.get().completeTransaction());
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {
            doCommit(status);
        }
    }

    @SuppressWarnings("serial")
    static final class Reactive extends AbstractReactiveTransactionManager {

        private final Supplier<Work> work;

        Reactive(Supplier<Work> work) {
            this.work = work;
        }

        @Override
        protected Object doGetTransaction(TransactionSynchronizationManager manager) {
            return new Object();
        }

        /** Continues on another thread, as a database client does. */
        @Override
        protected Mono<Void> doBegin(
                TransactionSynchronizationManager manager, Object transaction, TransactionDefinition definition) {
            return Mono.just(true).publishOn(Schedulers.boundedElastic()).then();
        }

        @Override
        protected Mono<Void> doCommit(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.fromFuture(() -> work.get().completeTransaction(), true).then();
        }

        @Override
        protected Mono<Void> doRollback(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return doCommit(manager, status);
        }
    }
}
