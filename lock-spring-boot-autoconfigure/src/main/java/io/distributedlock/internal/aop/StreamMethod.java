package io.distributedlock.internal.aop;

import io.distributedlock.internal.declaration.CompletionType;
import io.distributedlock.internal.declaration.LockedMethod;
import io.distributedlock.internal.transaction.LockScope;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.aop.ProxyMethodInvocation;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Calls the method of a {@link LockedStream} inside its call. Inner advice may postpone the method and move it to
 * another thread: a reactive transaction starts it on a thread of the database client. The innermost advice then enters
 * the call again.
 */
final class StreamMethod {

    /** An attribute of invocations whose stream has started under its locks, as opposed to in an outage. */
    static final String IS_LOCKED = "io.distributedlock.stream";

    /** The stream whose inner advice runs on this thread, until that advice has returned. */
    private static final ScopedValue<Starting> STARTING = ScopedValue.newInstance();

    /** @param scope {@code null} if the stream runs without its locks */
    private record Starting(LockedMethod locked, @Nullable LockScope scope) {}

    private final ReactiveCall call;
    private final AsyncCall async;
    private final LockScope scope;

    private volatile Mono<Void> stopped = Mono.empty();

    StreamMethod(ReactiveCall call, AsyncCall async, LockScope scope) {
        this.call = call;
        this.async = async;
        this.scope = scope;
    }

    /** The method with its inner advice. */
    Flux<Object> stream() {
        return inCall(() -> start((ProxyMethodInvocation) call.invocation().call()))
                .contextWrite(at -> at.put(AsyncCall.KEY, async).put(StreamMethod.class, this));
    }

    /** Completes when a cancelled coroutine has cleaned up. */
    Mono<Void> stopped() {
        return Mono.defer(() -> stopped);
    }

    private interface Start {
        Publisher<Object> run() throws Throwable;
    }

    private Flux<Object> inCall(Start start) {
        return new CallScopedFlux<>(
                Flux.defer(() -> {
                    AtomicReference<Publisher<Object>> returned = new AtomicReference<>();
                    call.caller().run(() -> returned.set(unlessEnded(start)));
                    return Objects.requireNonNull(returned.get(), "a stream");
                }),
                async);
    }

    private Publisher<Object> unlessEnded(Start start) {
        try (AsyncCall.Scope _ = async.enter()) {
            if (async.isCancelled()) {
                return Flux.never();
            }
            scope.checkBeforeMethod();
            return start.run();
        } catch (Throwable thrown) {
            return Mono.error(thrown);
        }
    }

    private Publisher<Object> start(ProxyMethodInvocation proxied) throws Throwable {
        proxied.setUserAttribute(IS_LOCKED, scope.locked());
        return ScopedValue.where(STARTING, new Starting(scope.locked(), scope)).call(() -> proceed(proxied));
    }

    private Publisher<Object> proceed(ProxyMethodInvocation proxied) throws Throwable {
        if (!CompletionType.isCoroutine(proxied.getMethod())) {
            return call.publisher(GuardedInvocation.proceedElsewhere(proxied.invocableClone()));
        }
        CoroutineElement element = new CoroutineElement(async);
        stopped = stopped.then(Mono.fromFuture(element::stopped));
        return Flux.from(Coroutines.proceed(proxied, element)).cast(Object.class);
    }

    /** For advice inside the lock: proceeds, inside the call if other advice has postponed the method. */
    static @Nullable Object proceed(MethodInvocation invocation, LockedMethod locked) throws Throwable {
        Starting starting = STARTING.isBound() ? STARTING.get() : null;
        if (starting != null && starting.locked.equals(locked)) {
            if (starting.scope != null) {
                starting.scope.checkBeforeMethod();
            }
            return invocation.proceed();
        }
        ProxyMethodInvocation proxied = (ProxyMethodInvocation) invocation;
        return ReactiveCall.asResult(invocation.getMethod(), locked, Flux.deferContextual(context -> {
            StreamMethod method = context.getOrDefault(StreamMethod.class, null);
            return method != null && method.scope.locked().equals(locked)
                    ? method.inCall(() -> method.start(proxied))
                    : streamWithoutLocks(proxied, locked);
        }));
    }

    /** Proceeds in an outage. All subscriptions share {@link #IS_LOCKED}, so an earlier one may have set it. */
    static @Nullable Object proceedWithoutLocks(ProxyMethodInvocation invocation, LockedMethod locked)
            throws Throwable {
        return ScopedValue.where(STARTING, new Starting(locked, null))
                .call(() -> GuardedInvocation.proceedElsewhere(invocation.invocableClone()));
    }

    private static Publisher<Object> streamWithoutLocks(ProxyMethodInvocation invocation, LockedMethod locked) {
        try {
            return ReactiveCall.publisher(invocation.getMethod(), proceedWithoutLocks(invocation, locked));
        } catch (Throwable thrown) {
            return Mono.error(thrown);
        }
    }
}
