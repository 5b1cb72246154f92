package io.distributedlock.internal.aop;

import io.distributedlock.internal.declaration.CompletionType;
import io.distributedlock.internal.declaration.LockedMethod;
import io.distributedlock.internal.lease.CallOptions.Origin;
import io.distributedlock.internal.transaction.ReactiveTransactions;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * A call of a coroutine, or of a method that returns a {@code Mono}, a {@code Flux} or another stream. Each
 * subscription acquires the locks again, and runs the method once they are granted.
 *
 * @param caller the caller's thread context, in which the method runs
 */
record ReactiveCall(GuardedInvocation invocation, CallThreads threads, CallerContext caller) {

    @Nullable
    Object run() {
        return asResult(invocation.method(), invocation.locked(), Flux.deferContextual(this::subscribed));
    }

    /** Converts a stream to what advice has to return for the method. */
    static Object asResult(Method method, LockedMethod locked, Flux<Object> results) {
        Publisher<Object> publisher = locked.completion() == CompletionType.MONO ? results.singleOrEmpty() : results;
        if (KotlinDetector.isSuspendingFunction(method)) {
            return publisher; // Spring's proxy converts it to the declared return type
        }
        return adapter(method.getReturnType()).fromPublisher(publisher);
    }

    static boolean isOfReactor(@Nullable Object returned) {
        return returned instanceof Mono || returned instanceof Flux;
    }

    /** Returns the method's stream with an action that runs before it signals its end, unless it was cancelled. */
    static Object beforeEnd(Method method, LockedMethod locked, @Nullable Object returned, Runnable action) {
        AtomicBoolean isCancelled = new AtomicBoolean();
        Runnable cancel = () -> isCancelled.set(true);
        Runnable end = () -> {
            if (!isCancelled.get()) {
                action.run();
            }
        };
        // A Mono must not pass through a Flux, which would be cancelled after its value.
        return returned instanceof Mono<?> mono
                ? mono.doOnCancel(cancel).doOnTerminate(end)
                : asResult(
                        method,
                        locked,
                        Flux.from(publisher(method, returned))
                                .doOnCancel(cancel)
                                .doOnTerminate(end));
    }

    /** Converts the return value of the method or its fallback to a publisher. */
    Publisher<Object> publisher(@Nullable Object returned) {
        return publisher(invocation.method(), returned);
    }

    static Publisher<Object> publisher(Method method, @Nullable Object returned) {
        if (KotlinDetector.isSuspendingFunction(method)) {
            return returned instanceof Publisher<?> publisher
                    ? Flux.from(publisher).cast(Object.class)
                    : Mono.justOrEmpty(returned);
        }
        return adapter(method.getReturnType()).toPublisher(returned);
    }

    /** If the subscriber is itself part of a locked call, its Reactor context carries that call on any thread. */
    private Flux<Object> subscribed(ContextView subscriber) {
        CallerContext context = threads.capture();
        ReactiveCall call = new ReactiveCall(invocation.ofSubscription(), threads, caller);
        AsyncCall around = subscriber.getOrDefault(AsyncCall.KEY, null);
        if (around == null) {
            return new LockedSubscription(call, start(subscriber), context).run();
        }
        try (AsyncCall.Scope _ = around.enter()) {
            return new LockedSubscription(call, start(subscriber), context).run();
        }
    }

    private AsyncCall start(ContextView subscriber) {
        Origin origin = ListenerContainers.origin();
        boolean isInTransaction = origin == Origin.LISTENER && ReactiveTransactions.isIn(subscriber);
        return AsyncCall.start(invocation, isInTransaction ? Origin.LISTENER_IN_TRANSACTION : origin);
    }

    static ReactiveAdapter adapter(Class<?> type) {
        ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
        if (adapter == null) {
            throw new IllegalStateException("Reactor has no adapter for " + type.getName());
        }
        return adapter;
    }
}
