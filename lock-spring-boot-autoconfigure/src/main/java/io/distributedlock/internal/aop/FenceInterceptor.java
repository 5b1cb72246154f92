package io.distributedlock.internal.aop;

import io.distributedlock.Lease;
import io.distributedlock.fencing.Fence;
import io.distributedlock.internal.declaration.LockedMethod;
import io.distributedlock.internal.declaration.LockedMethods;
import io.distributedlock.internal.jpa.FreshReads;
import io.distributedlock.internal.jpa.FreshReads.Transaction;
import io.distributedlock.internal.transaction.CommitCheck;
import io.distributedlock.internal.transaction.Leases;
import io.distributedlock.internal.transaction.LockScope;
import io.distributedlock.internal.transaction.SurroundingTransaction;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/**
 * Enters the fence of each lock at the start of a method's transaction. This is the innermost advice. It refuses to run
 * a method whose transaction began before the lock was acquired. It also refuses to run any locked method whose lock
 * was lost while the fence or other advice waited, for example for a database connection.
 */
public final class FenceInterceptor implements MethodInterceptor {

    private final LockedMethods methods;
    private final CommitCheck commits;
    private final ObjectProvider<Fence> fence;
    private final Supplier<String> namespace;
    private final MockedBeans mocks;
    private final FreshReads freshReads;

    /** @param namespace the lock namespace, which prefixes the lock names in the fence */
    public FenceInterceptor(
            LockedMethods methods,
            CommitCheck commits,
            ObjectProvider<Fence> fence,
            Supplier<String> namespace,
            MockedBeans mocks,
            FreshReads freshReads) {
        this.methods = methods;
        this.commits = commits;
        this.fence = fence;
        this.namespace = namespace;
        this.mocks = mocks;
        this.freshReads = freshReads;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        LockedMethod locked = methods.find(
                call.getMethod(), AopUtils.getTargetClass(Objects.requireNonNull(call.getThis(), "no bean")));
        if (locked != null && locked.isFencedInTransaction()) {
            enter(locked);
        }
        LockScope scope = LockScope.innermost();
        if (scope != null && scope.locked().equals(locked)) {
            freshReads.catchUp(scope.leases().all());
            scope.checkBeforeMethod();
        }
        return proceedInCall(call);
    }

    /**
     * Also runs directly inside a transaction or cache, so that the aspects further inside still surround a stream's
     * method.
     */
    public static @Nullable Object proceedInCall(MethodInvocation call) throws Throwable {
        return call instanceof ProxyMethodInvocation proxied
                        && proxied.getUserAttribute(StreamMethod.IS_LOCKED) instanceof LockedMethod locked
                ? StreamMethod.proceed(call, locked)
                : call.proceed();
    }

    private void enter(LockedMethod locked) {
        LockScope scope = LockScope.innermost();
        if (scope == null || !scope.locked().equals(locked)) {
            MethodCheck.reportHandOver(locked); // nobody may be waiting for the exception
            throw notRun(locked, "this thread has not acquired its locks", MethodCheck.HAND_OVER_FIX);
        }
        Fence marks = fence.getObject();
        if (!marks.joinsTransaction() && mocks.isMock(marks)) {
            throw notRun(
                    locked,
                    "the Fence is a mock that joins no transaction",
                    "Add given(fence.joinsTransaction()).willReturn(true), or remove the mock");
        }
        if (!marks.joinsTransaction()) {
            throw notRun(
                    locked,
                    "no transaction of the fence's DataSource is active, so the fence could not be rolled back",
                    "If the method writes to that DataSource, name its transaction manager in @Transactional(\"…\")."
                            + " If it writes to another DataSource, keep its transaction manager, set fencing = MANUAL,"
                            + " and enter a JdbcFence that you build for that one, not as a bean");
        }
        // Sorted by name, so that calls with several locks cannot deadlock in the database.
        List<Lease> leases = scope.leases().all().stream()
                .sorted(Comparator.comparing(Lease::name))
                .toList();
        for (Lease lease : leases) {
            if (mocks.isMock(lease)) {
                throw notRun(
                        locked,
                        "its lock is a mock, which has no fencing token",
                        "Remove the mock of the LockManager, and set lock.backend=memory");
            }
            if (!commits.hasTransactionBegunUnder(lease)) {
                throw notRun(
                        locked,
                        "its transaction began before it acquired lock '%s', and may have read stale data"
                                .formatted(lease.name()),
                        SurroundingTransaction.LOCK_OUTSIDE
                                + " (in a test: @Transactional(propagation = NOT_SUPPORTED))");
            }
            marks.enter(Fence.resourceOf(namespace.get(), lease.name()), lease);
        }
        // Only now, because a previous holder may have committed while this one waited at the fence.
        if (!leases.stream().allMatch(lease -> isFencedAround(scope, lease))) {
            boolean isNew = TransactionAspectSupport.currentTransactionStatus().isNewTransaction();
            freshReads.refresh(leases, isNew ? Transaction.NEW : Transaction.OUTER);
        }
    }

    private static boolean isFencedAround(LockScope scope, Lease lease) {
        for (LockScope around = scope.outer(); around != null; around = around.outer()) {
            if (around.locked().isFencedInTransaction()
                    && around.leases().all().stream().anyMatch(held -> Leases.haveSameGrant(held, lease))) {
                return true;
            }
        }
        return false;
    }

    /** Rejects a call through a proxy that did not get this interceptor, and would run unfenced. */
    static void requirePresence(MethodInvocation call, LockedMethod locked) {
        if (!(call instanceof ProxyMethodInvocation proxied
                && proxied.getProxy() instanceof Advised advised
                && Arrays.stream(advised.getAdvisors())
                        .anyMatch(advisor -> advisor.getAdvice() instanceof FenceInterceptor))) {
            throw notRun(
                    locked,
                    "its bean was created too early to enter a fence, or has two proxies",
                    "Make sure that no BeanPostProcessor depends on it,"
                            + " and remove the application's own DefaultAdvisorAutoProxyCreator");
        }
    }

    private static IllegalStateException notRun(LockedMethod locked, String problem, String fix) {
        return new IllegalStateException("guarantee = CORRECTNESS on %s: the method was not run, because %s. %s."
                .formatted(locked, problem, fix));
    }
}
