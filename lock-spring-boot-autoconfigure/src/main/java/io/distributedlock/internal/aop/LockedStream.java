package io.distributedlock.internal.aop;

import io.distributedlock.LockLostException;
import io.distributedlock.internal.declaration.CompletionType;
import io.distributedlock.internal.declaration.LockedMethod;
import io.distributedlock.internal.lease.EngineWiring.TakesTurns;
import io.distributedlock.internal.transaction.Leases;
import io.distributedlock.internal.transaction.LockScope;
import io.distributedlock.internal.transaction.ReactiveTransactions;
import io.distributedlock.internal.transaction.SurroundingTransaction;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Operators;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

/** The work of one subscription that holds its locks. They are released before the terminal signal is sent. */
final class LockedStream {

    /** The key of an {@code AtomicBoolean} in the Reactor context of a subscriber that wants to know of a grant. */
    static final String HAS_LOCKED = "io.distributedlock.granted";

    private final StreamMethod method;
    private final GuardedInvocation invocation;
    private final AsyncCall async;
    private final LockScope scope;
    private final RunningCall running;
    private final Continuations threads;

    /** Whether the locks are kept until a transaction around the subscriber has completed. */
    private volatile boolean joinsTransaction;

    /** Whether the work was cancelled because a lock was lost. */
    private volatile boolean interrupted;

    LockedStream(ReactiveCall call, AsyncCall async, Leases leases, Continuations threads) {
        this.invocation = call.invocation();
        this.async = async;
        this.scope = async.begin(invocation.locked(), leases);
        this.method = new StreamMethod(call, async, scope);
        this.running = new RunningCall(invocation, scope);
        running.checkFencesBeforeCommit();
        this.threads = threads;
    }

    /** A single result is awaited even after a cancellation, unless that rolls back the subscriber's transaction. */
    Flux<Object> run(ContextView subscriber) {
        subscriber.<AtomicBoolean>getOrEmpty(HAS_LOCKED).ifPresent(request -> request.set(true));
        boolean isInTransaction = invocation.transaction() != null && ReactiveTransactions.isIn(subscriber);
        return invocation.locked().completion() == CompletionType.FLUX || isInTransaction
                ? held(isInTransaction)
                : Uncancelled.of(held(false).singleOrEmpty(), invocation.locked(), loss())
                        .flux();
    }

    /** A call around this one cancels it after a loss, and that must stop the work. */
    private Mono<Void> loss() {
        return Mono.create(sink -> sink.onDispose(LossWatch.of(scope.leasesWithOuter(), sink::success)::close));
    }

    private Flux<Object> held(boolean isInTransaction) {
        return Flux.usingWhen(
                Mono.just(this),
                stream -> stream.work(isInTransaction).concatWith(checked()),
                LockedStream::release,
                LockedStream::failed,
                LockedStream::cancelled);
    }

    private Flux<Object> work(boolean isInTransaction) {
        LockedMethod locked = invocation.locked();
        Flux<Object> work = method.stream();
        if (locked.completion() == CompletionType.MONO) {
            work = work.doOnNext(locked::checkResult);
        }
        if (locked.interruptsOnLoss()) {
            work = work.takeUntilOther(Mono.create(sink -> {
                LossWatch watch = LossWatch.of(scope.leases().all(), () -> threads.execute(() -> interrupt(sink)));
                sink.onDispose(watch::close);
            }));
        }
        if (locked.throwsOnLoss() && locked.completion() == CompletionType.FLUX) {
            work = work.doOnNext(_ -> ensureHeld());
        }
        if (locked.completion() == CompletionType.FLUX) {
            work = givingUpTurns(work);
        }
        SurroundingTransaction transaction = invocation.transaction();
        return transaction == null || !isInTransaction
                ? work
                : joining(transaction).thenMany(work);
    }

    /** The subscriber may answer an element with a sibling of this call, and request no more until that has ended. */
    private Flux<Object> givingUpTurns(Flux<Object> work) {
        AtomicLong demand = new AtomicLong();
        AtomicBoolean hasEmitted = new AtomicBoolean();
        return work.doOnRequest(more -> demand.accumulateAndGet(more, Operators::addCap))
                .doOnNext(_ -> {
                    if (demand.decrementAndGet() == 0) {
                        scope.leases().forTurns(TakesTurns::endTurn);
                    } else if (!hasEmitted.getAndSet(true)) {
                        scope.leases().forTurns(TakesTurns::offerTurn);
                    }
                });
    }

    private void interrupt(MonoSink<?> end) {
        if (running.interrupted() != null) {
            interrupted = true;
            end.success();
        }
    }

    /** A stream can run indefinitely, and must not emit elements after a loss. */
    private void ensureHeld() {
        LockLostException lost = running.interrupted();
        if (lost != null) {
            throw lost;
        }
    }

    private Mono<Void> joining(SurroundingTransaction transaction) {
        return ReactiveTransactions.deferRelease(
                        scope.leases().all(),
                        scope.ignoresLoss(),
                        active -> !transaction.isSuspendedBy(invocation.locked(), invocation.targetClass(), active))
                .doOnNext(joins -> joinsTransaction = joins)
                .then();
    }

    /** Checks the outcome as part of the work, because Reactor would wrap an exception thrown during the release. */
    private Mono<Object> checked() {
        return Mono.defer(() -> {
            Throwable failure = interrupted ? running.interrupted() : running.completed(joinsTransaction);
            return failure == null ? Mono.empty() : Mono.error(failure);
        });
    }

    private Mono<Void> failed(Throwable thrown) {
        return Mono.defer(() -> {
            running.failed(thrown);
            return method.stopped().then(release());
        });
    }

    private Mono<Void> cancelled() {
        return Mono.defer(() -> {
            scope.leases().waiveMinHoldTimes();
            return Mono.fromFuture(async.cancel(), true)
                    .then(method.stopped())
                    .then(Mono.fromFuture(scope::cancel, true))
                    .then(releaseNow());
        });
    }

    private Mono<Void> release() {
        return Mono.fromFuture(scope::commitsEnded, true).then(releaseNow());
    }

    private Mono<Void> releaseNow() {
        return Mono.defer(() -> {
            scope.end();
            scope.leases().forTurns(TakesTurns::endTurn); // the next call of a transaction cannot wait for its commit
            return joinsTransaction
                    ? Mono.empty()
                    : Mono.fromFuture(scope.leases().releaseAsync(), true)
                            .publishOn(Schedulers.fromExecutor(threads.afterEngine()));
        });
    }
}
