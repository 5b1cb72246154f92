package io.distributedlock.aop;

import io.distributedlock.aop.declaration.CompletionType;
import io.distributedlock.aop.declaration.LockedMethod;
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

    /** An attribute of invocations whose stream requests locks. A {@code condition} may exempt others. */
    static final String IS_LOCKED = "io.distributedlock.stream";

    /** The stream whose inner advice runs on this thread, until that advice has returned. */
    private static final ThreadLocal<@Nullable StreamMethod> STARTING = new ThreadLocal<>();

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
        return inCall(this::start)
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
        try (AsyncCall.Scope onThread = async.enter()) {
            if (async.isCancelled()) {
                return Flux.never();
            }
            scope.checkBeforeMethod();
            return start.run();
        } catch (Throwable thrown) {
            return Mono.error(thrown);
        }
    }

    private Publisher<Object> start() throws Throwable {

        StreamMethod outer = STARTING.get();
        STARTING.set(this);
        try {
            return proceed((ProxyMethodInvocation) call.invocation().call());
        } finally {
            STARTING.set(outer);
        }
    }

    private Publisher<Object> proceed(ProxyMethodInvocation proxied) throws Throwable {
        if (!CompletionType.isCoroutine(proxied.getMethod())) {
            return call.publisher(GuardedInvocation.proceedElsewhere(proxied.invocableClone()));
        }
        CoroutineElement element = new CoroutineElement(async);
        stopped = stopped.then(Mono.fromFuture(element::stopped));
        return Flux.from(Coroutines.proceed(proxied, element)).cast(Object.class);
    }

    /** For the innermost advice: proceeds to the method, inside its call if other advice has postponed it. */
    static @Nullable Object proceed(MethodInvocation invocation, LockedMethod locked) throws Throwable {
        StreamMethod starting = STARTING.get();
        if (starting != null && starting.scope.locked().equals(locked)) {
            starting.scope.checkBeforeMethod();
            return invocation.proceed();
        }
        ProxyMethodInvocation proxied = (ProxyMethodInvocation) invocation;
        return ReactiveCall.asResult(invocation.getMethod(), locked, Flux.deferContextual(context -> {
            StreamMethod method = context.getOrDefault(StreamMethod.class, null);
            return method != null && method.scope.locked().equals(locked)
                    ? method.inCall(() -> method.proceed(proxied))
                    : withoutLocks(proxied);
        }));
    }

    /** Another subscription to the same stream may run without its locks, because of an outage. */
    private static Publisher<Object> withoutLocks(ProxyMethodInvocation invocation) {
        try {
            return ReactiveCall.publisher(
                    invocation.getMethod(), invocation.invocableClone().proceed());
        } catch (Throwable thrown) {
            return Mono.error(thrown);
        }
    }
}
