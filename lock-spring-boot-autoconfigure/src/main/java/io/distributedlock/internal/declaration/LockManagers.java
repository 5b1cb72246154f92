package io.distributedlock.internal.declaration;

import io.distributedlock.LockManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.NamedBeanHolder;
import org.springframework.beans.factory.support.AbstractBeanDefinition;

/**
 * Finds the {@link LockManager} of a method: the bean that its annotation names, or else the only or primary one.
 * Creates no manager while beans are being proxied, because that would connect to the store too early.
 */
public final class LockManagers implements SmartInitializingSingleton {

    private final ConfigurableListableBeanFactory beanFactory;
    private final Map<String, Duration> maxHoldTimes;
    private final Map<String, LockManager> byName = new ConcurrentHashMap<>();

    /** Methods whose annotation names no manager. They are checked once all singletons exist. */
    private final Queue<LockedMethod> unnamed = new ConcurrentLinkedQueue<>();

    /** @param maxHoldTimes the default maximum hold time of each manager, by bean name */
    public LockManagers(ConfigurableListableBeanFactory beanFactory, Map<String, Duration> maxHoldTimes) {
        this.beanFactory = beanFactory;
        this.maxHoldTimes = Map.copyOf(maxHoldTimes);
    }

    /** Returns the manager for the locks of a method. */
    public LockManager of(LockedMethod locked) {
        String name = locked.manager();
        LockManager known = byName.get(name);
        if (known == null) {
            known = name.isEmpty() ? chosen(locked).getBeanInstance() : beanFactory.getBean(name, LockManager.class);
            byName.put(name, known);
        }
        return known;
    }

    private NamedBeanHolder<LockManager> chosen(LockedMethod locked) {
        try {
            return beanFactory.resolveNamedBean(LockManager.class);
        } catch (NoUniqueBeanDefinitionException _) {
            throw locked.invalid(
                    "there are several LockManager beans: " + names(),
                    "Set manager to one of them, or mark one as @Primary");
        }
    }

    /** Whether two values of the attribute {@code manager} may select the same bean. Creates no bean. */
    boolean mayBeSame(String one, String other) {
        if (one.isEmpty() == other.isEmpty()) {
            return one.equals(other);
        }
        int named = precedence(one + other);
        return names().stream().noneMatch(name -> precedence(name) > named);
    }

    private int precedence(String name) {
        if (beanFactory.containsBeanDefinition(name)
                && beanFactory.getMergedBeanDefinition(name) instanceof AbstractBeanDefinition bean) {
            return bean.isPrimary() ? 1 : bean.isDefaultCandidate() && !bean.isFallback() ? 0 : -1;
        }
        return 0;
    }

    /** Rejects a method whose manager does not exist. */
    void check(LockedMethod locked) {
        String name = locked.manager();
        if (name.isEmpty()) {
            unnamed.add(locked);
            return;
        }
        if (!beanFactory.containsBean(name) || !beanFactory.isTypeMatch(name, LockManager.class)) {
            throw locked.invalid(
                    "there is no LockManager bean named '%s'".formatted(name), "Set manager to one of " + names());
        }
        checkMinHoldTime(locked, name);
    }

    /** Checks the methods that name no manager. Those of lazy beans fail on their first call instead. */
    @Override
    public void afterSingletonsInstantiated() {
        unnamed.forEach(locked -> checkMinHoldTime(locked, chosen(locked).getBeanName()));
    }

    private void checkMinHoldTime(LockedMethod locked, String manager) {
        Duration maxHoldTime = maxHoldTimes.get(manager);
        if (maxHoldTime != null) {
            locked.checkMinHoldTime(maxHoldTime);
        }
    }

    private List<String> names() {
        return Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
                        beanFactory, LockManager.class, true, false))
                .filter(name -> !ScopedProxyUtils.isScopedTarget(name))
                .toList();
    }
}
