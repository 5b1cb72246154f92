package io.distributedlock.alone;

import org.springframework.transaction.support.TransactionSynchronization;
import reactor.core.publisher.Mono;

/** The transaction callbacks of a work. They record their order, and fail if its ending says so. */
record Callbacks(Work work) implements TransactionSynchronization {

    private void called(String name, Ending failsWith) {
        work.trace.add("callbacks", name);
        if (work.scenario.ending() == failsWith) {
            work.fail();
        }
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        called("beforeCommit", Ending.BEFORE_COMMIT_FAILS);
    }

    @Override
    public void afterCommit() {
        called("afterCommit", Ending.AFTER_COMMIT_FAILS);
    }

    @Override
    public void afterCompletion(int status) {
        try {
            called(status == STATUS_COMMITTED ? "committed" : "rolledBack", Ending.AFTER_COMPLETION_FAILS);
        } finally {
            work.unfinished.decrementAndGet();
        }
    }

    /** The same for a reactive transaction. */
    record Reactive(Callbacks callbacks)
            implements org.springframework.transaction.reactive.TransactionSynchronization {

        @Override
        public Mono<Void> beforeCommit(boolean readOnly) {
            return Mono.fromRunnable(() -> callbacks.beforeCommit(readOnly));
        }

        /** If this fails, Spring does not call {@link #afterCompletion}. */
        @Override
        public Mono<Void> afterCommit() {
            return Mono.<Void>fromRunnable(callbacks::afterCommit)
                    .doOnError(_ -> callbacks.work.unfinished.decrementAndGet());
        }

        @Override
        public Mono<Void> afterCompletion(int status) {
            return Mono.fromRunnable(() -> callbacks.afterCompletion(status));
        }
    }
}
