package io.distributedlock.internal.aop;

import io.distributedlock.internal.declaration.LockedMethod;
import io.distributedlock.internal.transaction.Leases;
import io.distributedlock.internal.transaction.LockScope;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.ProxyMethodInvocation;

/**
 * The check that runs directly around a locked method, inside all other advice, for each attempt of one call. It
 *
 * <ul>
 *   <li>refuses to start the method if the call has given up its locks, or if an asynchronous call has lost one;
 *   <li>collects the futures that the method returns, to tell them from those of advice;
 *   <li>warns if the locks were released before the method ended. That happens if advice inside the lock hands the
 *       method to another thread and does not wait for it, like a home-made {@code @Async}.
 * </ul>
 */
final class MethodCheck implements MethodInterceptor {

    static final String HAND_OVER_FIX =
            "Order the advice that changes the thread outside the lock, as with @Order(1000) on an aspect";

    /** The keys of two attributes of an invocation, which {@code LockInterceptor} publishes. */
    static final String ATTRIBUTE = "io.distributedlock.internal.aop.LockInterceptor";

    static final String HAS_OTHER_ADVICE = ATTRIBUTE + ".otherAdvice";

    private static final Logger log = LoggerFactory.getLogger("io.distributedlock.internal.aop.LockInterceptor");
    private static final Set<LockedMethod> REPORTED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final LockedMethod locked;
    private final Leases leases;
    private final MethodFutures futures;

    MethodCheck(LockedMethod locked, Leases leases, MethodFutures futures) {
        this.locked = locked;
        this.leases = leases;
        this.futures = futures;
    }

    /**
     * Leaves the check in the invocation, where {@code RepeatableAdvicePostProcessor} finds it on any thread.
     *
     * @param check {@code null} for an attempt that runs without its locks on purpose
     */
    static void attach(MethodInvocation call, @Nullable MethodCheck check) {
        if (call instanceof ProxyMethodInvocation proxied) {
            proxied.setUserAttribute(ATTRIBUTE, check);
        }
    }

    /** Warns once for each method. */
    static void reportHandOver(LockedMethod locked) {
        if (REPORTED.add(locked)) {
            log.warn("{} was handed to another thread, where its lock does not protect it. {}", locked, HAND_OVER_FIX);
        }
    }

    /** Whether the future that a call has returned is known to be that of inner advice, and not the method's. */
    boolean isOfAdvice(@Nullable Object returned, MethodInvocation call) {
        if (!futures.isEmpty()) {
            return futures.areWrappedBy(returned);
        }
        // The method threw or was not called, unless a frozen proxy or a concurrent attempt has bypassed this check.
        return call instanceof ProxyMethodInvocation proxied
                && proxied.getUserAttribute(HAS_OTHER_ADVICE) != null
                && equals(proxied.getUserAttribute(ATTRIBUTE));
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        LockScope scope = LockScope.innermost();
        LockScope own = scope != null && scope.locked().equals(locked) ? scope : null;
        if (own != null && !own.leases().equals(leases)) {
            return call.proceed(); // concurrent attempts of one call share its attributes, and this check is another's
        }
        if (futures.refusesAttempts()) {
            return CompletableFuture.failedFuture(
                    new CancellationException()); // advice retries a call that was given up
        }
        if (own != null && locked.isAsync()) {
            own.checkBeforeMethod(); // an inner proxy may have locked it, and only the outer one has a FenceInterceptor
        }
        // With context propagation, the scope also reaches threads for which the call does not wait.
        Runnable check = () -> {
            if ((own == null || own.hasEnded()) && leases.all().stream().anyMatch(Leases::isClosed)) {
                reportHandOver(locked);
            }
        };
        check.run(); // the method may never end
        try {
            Object result = call.proceed();
            if (result instanceof CompletionStage<?> future) {
                futures.add(future);
            }
            return locked.completion().isStream() && (own == null || ReactiveCall.isOfReactor(result))
                    ? ReactiveCall.beforeEnd(call.getMethod(), locked, result, check)
                    : result;
        } finally {
            check.run();
        }
    }
}
