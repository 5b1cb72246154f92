package io.distributedlock.internal.aop;

import io.distributedlock.LockListener;
import io.distributedlock.LockRequest;
import io.distributedlock.internal.declaration.LockManagers;
import io.distributedlock.internal.declaration.LockedMethod;
import io.distributedlock.internal.declaration.LockedMethods;
import io.distributedlock.internal.declaration.ProxyRules;
import io.distributedlock.internal.job.JobRuns;
import io.distributedlock.internal.transaction.SurroundingTransaction;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

/** Runs a method under its locks. Evaluates the lock names, then delegates according to the return type. */
public final class LockInterceptor implements MethodInterceptor {

    /** The attribute of an invocation with the interceptor that has to run directly around the locked method. */
    public static final String METHOD_CHECK = MethodCheck.ATTRIBUTE;

    /** The attribute of an invocation that has passed other advice, in a chain that runs the {@link #METHOD_CHECK}. */
    public static final String HAS_OTHER_ADVICE = MethodCheck.HAS_OTHER_ADVICE;

    private final LockedMethods methods;
    private final LockManagers managers;
    private final @Nullable SurroundingTransaction transaction;
    private final ListenerBeans listeners;
    private final CallThreads threads;
    private final ScheduledCalls scheduled;
    private final MockedBeans mocks;

    /**
     * @param transaction {@code null} if the application has no transactions
     * @param runs supplies the coordinator of job runs; not called until a scheduled method runs
     */
    public LockInterceptor(
            LockedMethods methods,
            LockManagers managers,
            @Nullable SurroundingTransaction transaction,
            ObjectProvider<LockListener> listeners,
            Supplier<JobRuns> runs,
            CallThreads threads,
            MockedBeans mocks) {
        this.methods = methods;
        this.managers = managers;
        this.transaction = transaction;
        this.listeners = new ListenerBeans(listeners);
        this.scheduled = new ScheduledCalls(runs, threads);
        this.threads = threads;
        this.mocks = mocks;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object bean = Objects.requireNonNull(call.getThis(), "a lock needs a bean behind its proxy");
        Class<?> targetClass = AopUtils.getTargetClass(bean);
        LockedMethod locked = methods.find(call.getMethod(), targetClass);
        if (locked == null || isLockedAfterAsync(locked, bean)) {
            return call.proceed();
        }
        Object target = ProxyRules.behindProxies(bean);
        if (mocks.isBeingStubbed(target)) {
            return AopUtils.invokeJoinpointUsingReflection(target, call.getMethod(), call.getArguments());
        }
        List<LockRequest> requests = requests(call, locked, target);
        if (requests.isEmpty()) {
            MethodCheck.attach(call, null);
            return call.proceed();
        }
        if (locked.isFencedInTransaction()) {
            FenceInterceptor.requirePresence(call, locked);
        }
        GuardedInvocation invocation = new GuardedInvocation(
                withFixedArguments(call, locked),
                locked,
                targetClass,
                managers.of(locked),
                requests,
                transaction,
                listeners,
                null);
        return scheduled.call(invocation, this::lock);
    }

    /**
     * Whether an inner proxy acquires the lock on the {@code @Async} thread, as with a second auto-proxy creator. A
     * lock on the caller's thread would exclude that one. A fence needs the outer lock, so startup refuses that case.
     */
    private static boolean isLockedAfterAsync(LockedMethod locked, Object bean) {
        if (!locked.isAsync() || locked.isFencedInTransaction()) {
            return false;
        }
        for (Object proxy = bean; proxy instanceof Advised inner; proxy = AopProxyUtils.getSingletonTarget(proxy)) {
            List<Advisor> chain = List.of(inner.getAdvisors());
            int async = LockPointcut.indexIn(chain, AsyncAnnotationAdvisor.class::isInstance);
            if (async >= 0 && async < LockPointcut.indexIn(chain)) {
                return true;
            }
        }
        return false;
    }

    /** A method that starts later must get the arguments that named its locks, even if outer advice replaces them. */
    private static MethodInvocation withFixedArguments(MethodInvocation call, LockedMethod locked) {
        return switch (locked.completion()) {
            case FUTURE, MONO, FLUX -> GuardedInvocation.copyOf(call);
            default -> call;
        };
    }

    private @Nullable Object lock(GuardedInvocation invocation) throws Throwable {
        return switch (invocation.locked().completion()) {
            case VALUE, AWAITED_FUTURE -> new BlockingCall(invocation).run();
            case FUTURE -> new FutureCall(invocation, threads).run();
            case MONO, FLUX -> new ReactiveCall(invocation, threads, threads.capture(invocation)).run();
            case UNKNOWN -> throw new IllegalStateException("Rejected at startup: " + invocation.locked());
        };
    }

    private List<LockRequest> requests(MethodInvocation call, LockedMethod locked, Object target) {
        try {
            return locked.requests(
                    target,
                    call.getArguments(),
                    template -> listeners.publish(listener -> listener.bypassed(template)));
        } catch (IllegalArgumentException e) {
            if (!mocks.isSpy(target)) {
                throw e;
            }
            throw new IllegalArgumentException(
                    "%s. To stub this spy, write doReturn(…).when(spy).%s(any()), which does not call the method"
                            .formatted(e.getMessage(), call.getMethod().getName()),
                    e);
        }
    }
}
