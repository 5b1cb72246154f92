package io.distributedlock.internal.aop;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockManager;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.internal.declaration.CompletionType;
import io.distributedlock.internal.declaration.LockedMethod;
import io.distributedlock.internal.job.Firing;
import io.distributedlock.internal.lease.CallOptions;
import io.distributedlock.internal.lease.EngineWiring;
import io.distributedlock.internal.transaction.SurroundingTransaction;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;

/**
 * An intercepted call of a locked method, with the locks that it needs.
 *
 * @param requests the locks to acquire; at least one
 * @param transaction {@code null} if the application has no transactions
 * @param firing the firing of a job that is told whether this call ran or was skipped, if any
 */
record GuardedInvocation(
        MethodInvocation call,
        LockedMethod locked,
        Class<?> targetClass,
        LockManager manager,
        List<LockRequest> requests,
        @Nullable SurroundingTransaction transaction,
        ListenerBeans listeners,
        @Nullable Firing firing) {

    private static final String FAILURE = "io.distributedlock.failure";

    /** Returns a call with its own arguments and its own position in the chain of advice. */
    static MethodInvocation copyOf(MethodInvocation call) {
        return call instanceof ProxyMethodInvocation proxied ? proxied.invocableClone() : call;
    }

    /** Returns a copy that can proceed again, with the given lock as its first. */
    GuardedInvocation again(LockRequest lock) {
        List<LockRequest> all = Stream.concat(
                        Stream.of(lock), requests.stream().skip(1).map(other -> other.minHoldTime(lock.minHoldTime())))
                .toList();
        return new GuardedInvocation(copyOf(call), locked, targetClass, manager, all, transaction, listeners, firing);
    }

    GuardedInvocation reportingTo(@Nullable Firing other) {
        return new GuardedInvocation(call, locked, targetClass, manager, requests, transaction, listeners, other);
    }

    /** Spring subscribes to the stream of a job once for each firing. */
    GuardedInvocation ofSubscription() {
        return firing == null ? this : reportingTo(firing.ofSubscription());
    }

    /** Reports that the call ends without an exception. */
    void returned(boolean hasRun) {
        if (firing != null) {
            firing.returned(requests, hasRun);
        }
    }

    CallOptions options() {
        return (locked.isScheduled() ? CallOptions.JOB : CallOptions.ORDINARY).skippingOutage(locked.goesOnInOutage());
    }

    /** @param origin asked only if it decides the wait time */
    CallOptions options(Supplier<CallOptions.Origin> origin) {
        return locked.hasDefaultWait() ? options().from(origin.get()) : options();
    }

    Method method() {
        return locked.method();
    }

    /** Stores the exception for {@link #failure()} of the next attempt. */
    void recordFailure(Throwable thrown) {
        if (call instanceof ProxyMethodInvocation proxied) {
            proxied.setUserAttribute(FAILURE, thrown);
        }
    }

    /**
     * Returns the exception of the previous attempt, if any. Retry advice keeps the attributes of the invocation
     * between attempts.
     */
    @Nullable
    Throwable failure() {
        return call instanceof ProxyMethodInvocation proxied ? (Throwable) proxied.getUserAttribute(FAILURE) : null;
    }

    /**
     * Throws, skips the call or runs the fallback. A retry is never skipped, because the caller would mistake the
     * failed attempt for a success.
     */
    @Nullable
    Object onContention(LockNotAcquiredException cause) throws Throwable {
        Throwable failure = failure();
        if (failure != null && locked.skipsOnContention()) {
            cause.addSuppressed(failure);
            throw cause;
        }
        Object result = locked.onContention(call, cause);
        returned(false);
        return result;
    }

    /**
     * Throws, runs the fallback, or runs the method without its locks, as {@code onOutage} says.
     *
     * @param unlocked runs the method
     */
    @Nullable
    Object onStoreFailure(LockBackendException cause, RunningCall.Work unlocked) throws Throwable {
        if (!locked.runsDespite(cause)) {
            return locked.onStoreFailure(call, cause);
        }
        EngineWiring.diagnosticsOf(manager).ifPresent(engine -> engine.ranWithoutLock(cause.lockName()));
        requests.stream()
                .map(LockRequest::template)
                .filter(Objects::nonNull)
                .distinct()
                .forEach(template -> listeners.publish(listener -> listener.bypassed(template)));
        MethodCheck.attach(call, null);
        return unlocked.run();
    }

    /** Proceeds without the locks, on any thread, and may be called again for a later subscription or run. */
    @Nullable
    Object proceedAgain() throws Throwable {
        if (call instanceof ProxyMethodInvocation proxied && proxied.getUserAttribute(StreamMethod.IS_LOCKED) != null) {
            return StreamMethod.proceedWithoutLocks(proxied, locked);
        }
        return proceedElsewhere(copyOf(call));
    }

    /** Proceeds on a thread other than the caller's, and exposes the invocation there for inner advice. */
    static @Nullable Object proceedElsewhere(MethodInvocation call) throws Throwable {
        return ExposeInvocationInterceptor.INSTANCE.invoke(call);
    }

    /** Runs the method on the caller's thread, and waits for the future of an {@code @Async} method. */
    @Nullable
    Object proceedAndAwait() throws Throwable {
        Object result = call.proceed();
        if (locked.completion() == CompletionType.AWAITED_FUTURE && result != null) {
            Futures.await(result);
        }
        return result;
    }
}
