package io.distributedlock.aop;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.springframework.http.HttpMethod;
import org.springframework.http.server.reactive.HttpHandler;
import org.springframework.http.server.reactive.HttpHandlerDecoratorFactory;

/** Keeps a client's disconnect from cancelling a WebFlux request that may write, if it uses a lock (ADR 0049). */
public final class LockedRequests implements HttpHandlerDecoratorFactory {

    private final BooleanSupplier isLockHeldByThread;

    /** @param isLockHeldByThread whether any thread holds a lock that is not a job's or a leader's */
    public LockedRequests(BooleanSupplier isLockHeldByThread) {
        this.isLockHeldByThread = isLockHeldByThread;
    }

    @Override
    public HttpHandler apply(HttpHandler handler) {
        return (request, response) -> {
            if (HttpMethod.GET.equals(request.getMethod())) {
                return handler.handle(request, response);
            }
            AtomicBoolean hasLocked = new AtomicBoolean();
            return Uncancelled.of(
                    handler.handle(request, response)
                            .contextWrite(context -> context.put(LockedStream.HAS_LOCKED, hasLocked)),
                    request.getPath(),
                    // Blocking methods and futures have no Reactor context, so they may belong to any request.
                    () -> hasLocked.get() || isLockHeldByThread.getAsBoolean() || FutureCall.isAnyWorking());
        };
    }
}
