package io.distributedlock.internal.aop;

import io.distributedlock.LeaseGroup;
import io.distributedlock.LockBackendException;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.internal.transaction.Leases;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/** One subscription to the stream of a locked method. Requests the locks, and runs the work when they are granted. */
final class LockedSubscription {

    private final ReactiveCall call;
    private final AsyncCall async;
    private final Continuations threads;

    /** Set by whichever happens first: the work starts, or the subscriber cancels. */
    private final AtomicBoolean settled = new AtomicBoolean();

    LockedSubscription(ReactiveCall call, AsyncCall async, CallerContext subscriber) {
        this.call = call;
        this.async = async;
        this.threads = new Continuations(
                call.threads(), on -> ListenerContainers.continuing(async.origin(), subscriber.on(on)));
    }

    Flux<Object> run() {
        return Mono.<LeaseGroup>create(this::await)
                .map(leases -> work(new Leases(leases.leases())))
                .onErrorResume(LockNotAcquiredException.class, cause -> Mono.just(contended(cause)))
                .onErrorResume(LockBackendException.class, cause -> Mono.just(afterStoreFailure(cause)))
                .flatMapMany(Function.identity())
                .doFinally(_ -> abandon());
    }

    private void await(MonoSink<LeaseGroup> sink) {
        sink.onCancel(this::abandon);
        async.granted()
                .whenCompleteAsync(
                        (leases, failure) -> {
                            if (leases != null) {
                                sink.success(leases);
                            } else if (!(failure instanceof CancellationException)) {
                                sink.error(failure);
                            }
                        },
                        threads.afterEngine());
    }

    /** Cancels the request. A grant that is already in flight is released. */
    private void abandon() {
        if (settled.compareAndSet(false, true)) {
            async.granted().cancel(true);
            async.granted().thenAccept(leases -> new Leases(leases.leases()).releaseUnused());
        }
    }

    private Flux<Object> work(Leases held) {
        return Flux.deferContextual(subscriber -> settled.compareAndSet(false, true)
                ? new LockedStream(call, async, held, threads).run(subscriber)
                : Flux.empty());
    }

    private Flux<Object> contended(LockNotAcquiredException cause) {
        return Flux.defer(() -> {
            try {
                return call.publisher(call.invocation().onContention(cause));
            } catch (Throwable thrown) {
                return Flux.error(thrown);
            }
        });
    }

    private Flux<Object> afterStoreFailure(LockBackendException cause) {
        GuardedInvocation invocation = call.invocation();
        return Flux.defer(() -> {
            AtomicReference<Publisher<Object>> returned = new AtomicReference<>();
            call.caller().run(() -> {
                try {
                    returned.set(call.publisher(invocation.onStoreFailure(cause, invocation::proceedAgain)));
                } catch (Throwable thrown) {
                    returned.set(Flux.error(thrown));
                }
            });
            return Objects.requireNonNull(returned.get(), "a stream");
        });
    }
}
