package io.distributedlock.internal.aop;

import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.http.HttpMethod;
import org.springframework.http.server.reactive.ContextPathCompositeHandler;
import org.springframework.http.server.reactive.HttpHandler;
import org.springframework.web.server.adapter.HttpWebHandlerAdapter;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SignalType;

/** Keeps a client's disconnect from cancelling a WebFlux request that may write, if it uses a lock (ADR 0049). */
public final class LockedRequests implements BeanPostProcessor {

    /** An application's own handler is not replaced: it would lose its class, listeners and lifecycle. */
    private static final Set<Class<?>> SPRING_HANDLERS =
            Set.of(HttpWebHandlerAdapter.class, ContextPathCompositeHandler.class);

    private final BooleanSupplier isLockHeldByThread;

    /** @param isLockHeldByThread whether any thread holds a lock that is not a job's or a leader's */
    public LockedRequests(BooleanSupplier isLockHeldByThread) {
        this.isLockHeldByThread = isLockHeldByThread;
    }

    /** An {@code HttpHandlerDecoratorFactory} is a {@code Function} bean, which Spring Cloud Function would find. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return SPRING_HANDLERS.contains(bean.getClass()) ? around((HttpHandler) bean) : bean;
    }

    HttpHandler around(HttpHandler handler) {
        return (request, response) -> {
            DetachedRequest detached = new DetachedRequest(request);
            // Spring gives the exchange's attributes only to an AbstractServerHttpRequest, which a decorator is not.
            Mono<Void> work = handler.handle(detached.mutate().build(), response);
            return (HttpMethod.GET.equals(request.getMethod()) ? work : uncancelled(work, request.getPath()))
                    .doFinally(end -> {
                        if (end == SignalType.CANCEL) {
                            detached.clientHasLeft();
                        }
                    });
        };
    }

    private Mono<Void> uncancelled(Mono<Void> work, Object name) {
        AtomicBoolean hasLocked = new AtomicBoolean();
        // Blocking methods and futures have no Reactor context, so they may belong to any request.
        Mono<Void> unlessLocked =
                Mono.defer(() -> hasLocked.get() || isLockHeldByThread.getAsBoolean() || FutureCall.isAnyWorking()
                        ? Mono.never()
                        : Mono.empty());
        return Uncancelled.of(
                work.contextWrite(context -> context.put(LockedStream.HAS_LOCKED, hasLocked)), name, unlessLocked);
    }
}
