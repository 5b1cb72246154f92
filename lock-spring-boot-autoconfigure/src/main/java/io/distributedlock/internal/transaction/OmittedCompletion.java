package io.distributedlock.internal.transaction;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.springframework.core.Ordered;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Releases locks if a reactive transaction ends without {@code afterCompletion}; they would otherwise be renewed
 * forever. Spring omits that callback in two cases. If an {@code afterCommit} callback fails, only a wrapper around
 * that callback can notice. If the commit or a {@code beforeCommit} callback fails with a checked exception, such as
 * Reactor's timeout, Spring only resets its state, which this class polls while the commit is in progress.
 */
final class OmittedCompletion implements TransactionSynchronization, Ordered {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final TransactionSynchronizationManager around;
    private final Queue<Supplier<CompletableFuture<Void>>> releases = new ConcurrentLinkedQueue<>();
    private final Disposable.Swap polling = Disposables.swap();

    /** Counts suspensions and resumptions, so it is odd while another transaction has replaced Spring's state. */
    private final AtomicInteger switches = new AtomicInteger();

    private OmittedCompletion(TransactionSynchronizationManager around) {
        this.around = around;
    }

    /** Returns the one instance for the active transaction. */
    static OmittedCompletion of(TransactionContext context) {
        // Not through the manager, which copies and sorts all callbacks each time.
        for (TransactionSynchronization callback : Objects.requireNonNull(context.getSynchronizations())) {
            if (callback instanceof OmittedCompletion registered) {
                return registered;
            }
        }
        TransactionSynchronizationManager around = new TransactionSynchronizationManager(context);
        OmittedCompletion created = new OmittedCompletion(around);
        around.registerSynchronization(created);
        return created;
    }

    void add(Supplier<CompletableFuture<Void>> release) {
        releases.add(release);
    }

    private Mono<Void> release() {
        return Flux.fromIterable(releases)
                .flatMap(release -> Mono.fromFuture(release, true))
                .then();
    }

    /** First, so that no other callback can fail before this one is called. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Mono<Void> suspend() {
        return Mono.fromRunnable(switches::incrementAndGet);
    }

    @Override
    public Mono<Void> resume() {
        return Mono.fromRunnable(switches::incrementAndGet);
    }

    @Override
    public Mono<Void> beforeCommit(boolean readOnly) {
        return Mono.fromRunnable(() -> polling.update(Mono.delay(POLL_INTERVAL)
                .repeat()
                .filter(_ -> hasEnded())
                .next()
                .subscribe(_ -> release().subscribe())));
    }

    private boolean hasEnded() {
        int before = switches.get();
        return before % 2 == 0 && !around.isActualTransactionActive() && switches.get() == before;
    }

    /** The last point at which the callbacks can be replaced. They keep their order. */
    @Override
    public Mono<Void> beforeCompletion() {
        return Mono.fromRunnable(() -> {
            List<TransactionSynchronization> callbacks = around.getSynchronizations();
            around.clearSynchronization();
            around.initSynchronization();
            callbacks.forEach(
                    callback -> around.registerSynchronization(equals(callback) ? this : new Watched(callback)));
        });
    }

    @Override
    public Mono<Void> afterCommit() {
        return Mono.fromRunnable(polling::dispose);
    }

    @Override
    public Mono<Void> afterCompletion(int status) {
        return Mono.fromRunnable(polling::dispose);
    }

    /** Another callback of the transaction. */
    private final class Watched implements TransactionSynchronization {

        private final TransactionSynchronization callback;

        Watched(TransactionSynchronization callback) {
            this.callback = callback;
        }

        @Override
        public Mono<Void> suspend() {
            return callback.suspend();
        }

        @Override
        public Mono<Void> resume() {
            return callback.resume();
        }

        @Override
        public Mono<Void> afterCommit() {
            return Mono.defer(callback::afterCommit)
                    .onErrorResume(failure -> release().then(Mono.error(failure)));
        }

        @Override
        public Mono<Void> afterCompletion(int status) {
            return callback.afterCompletion(status);
        }
    }
}
