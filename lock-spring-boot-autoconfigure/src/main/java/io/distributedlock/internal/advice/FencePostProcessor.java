package io.distributedlock.internal.advice;

import io.distributedlock.fencing.Fence;
import io.distributedlock.internal.aop.FenceInterceptor;
import io.distributedlock.internal.aop.LockPointcut;
import io.distributedlock.internal.declaration.LockedMethod;
import io.distributedlock.internal.declaration.LockedMethods;
import io.distributedlock.internal.transaction.SurroundingTransaction;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.cache.interceptor.BeanFactoryCacheOperationSourceAdvisor;
import org.springframework.core.Ordered;
import org.springframework.transaction.interceptor.BeanFactoryTransactionAttributeSourceAdvisor;
import org.springframework.util.ClassUtils;

/**
 * Adds the {@link FenceInterceptor} to beans with locked methods, inside all other advice. An order
 * value cannot achieve that, because transaction and cache advice already have the lowest precedence.
 */
public final class FencePostProcessor
        implements SmartInstantiationAwareBeanPostProcessor, SmartInitializingSingleton, Ordered {

    private final LockedMethods methods;
    private final FencedMethodValidator validator;
    private final FenceInterceptor interceptor;
    private final ObjectProvider<Fence> fence;

    /** Fenced methods found during startup. */
    private final Set<LockedMethod> found = ConcurrentHashMap.newKeySet();

    private volatile boolean isStarted;

    public FencePostProcessor(
            LockedMethods methods,
            SurroundingTransaction transactions,
            FenceInterceptor interceptor,
            ObjectProvider<Fence> fence) {
        this.methods = methods;
        this.validator = new FencedMethodValidator(transactions);
        this.interceptor = interceptor;
        this.fence = fence;
    }

    /** Runs after the post-processors that add other advice. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    /** With circular references, other beans get the proxy before the bean is complete. */
    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        return postProcessAfterInitialization(bean, name);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ScopedObject || bean instanceof AopInfrastructureBean) {
            return bean; // a proxy for beans that are created and processed later
        }
        if (bean instanceof Advised advised && hasInterceptor(advised)) {
            return bean; // already processed as an early reference
        }
        Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
        Set<LockedMethod> fenced = methods.fencedInTransaction(type);
        if (bean instanceof Advised advised && (!fenced.isEmpty() || isOpenLockProxy(advised))) {
            fenced.forEach(method -> {
                checkFence(method);
                validator.check(method, type, advised);
            });
            advised.addAdvisor(new DefaultPointcutAdvisor(new LockPointcut(methods), interceptor));
            reenterAfterPostponingAdvice(advised);
        }
        return bean;
    }

    /** A reactive transaction or cache continues with the rest of the advice later, and possibly on another thread. */
    private void reenterAfterPostponingAdvice(Advised proxy) {
        List<Advisor> chain = List.of(proxy.getAdvisors());
        int lock = LockPointcut.indexIn(chain);
        MethodInterceptor reenter = FenceInterceptor::proceedInCall;
        for (int i = chain.size() - 1; lock >= 0 && i > lock; i--) {
            if (chain.get(i) instanceof BeanFactoryTransactionAttributeSourceAdvisor
                    || chain.get(i) instanceof BeanFactoryCacheOperationSourceAdvisor) {
                proxy.addAdvisor(i + 1, new DefaultPointcutAdvisor(new LockPointcut(methods), reenter));
            }
        }
    }

    private boolean hasInterceptor(Advised proxy) {
        return Stream.of(proxy.getAdvisors())
                .anyMatch(advisor ->
                        advisor instanceof DefaultPointcutAdvisor && interceptor.equals(advisor.getAdvice()));
    }

    private static boolean isOpenLockProxy(Advised proxy) {
        return !proxy.isFrozen() && LockPointcut.indexIn(List.of(proxy.getAdvisors())) >= 0;
    }

    @Override
    public void afterSingletonsInstantiated() {
        isStarted = true;
        found.forEach(this::checkFence);
        found.clear();
    }

    /** During startup, only records the method: a lookup would create the fence and its database too early. */
    private void checkFence(LockedMethod method) {
        if (!isStarted) {
            found.add(method);
            return;
        }
        try {
            fence.getObject();
        } catch (NoUniqueBeanDefinitionException e) {
            throw method.invalid(
                    "guarantee = CORRECTNESS needs one Fence bean, and there are several: " + e.getBeanNamesFound(),
                    "Mark one of them as @Primary, or set fencing = MANUAL and enter the right one in the method");
        } catch (NoSuchBeanDefinitionException _) {
            throw method.invalid(
                    "guarantee = CORRECTNESS needs a Fence bean, and there is none",
                    "Define one DataSource, or mark one as @Primary, to get a JdbcFence; or define a Fence bean");
        }
    }
}
