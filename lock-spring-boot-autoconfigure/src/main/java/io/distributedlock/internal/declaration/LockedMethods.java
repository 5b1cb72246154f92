package io.distributedlock.internal.declaration;

import io.distributedlock.annotation.DistributedLock;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.framework.ProxyConfig;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodClassKey;
import org.springframework.util.ClassUtils;

/** The registry of the locked methods of all beans. Each class is validated before its first bean is proxied. */
public final class LockedMethods {

    private final ConfigurableListableBeanFactory beanFactory;
    private final LockManagers managers;
    private final Map<MethodClassKey, Optional<LockedMethod>> methods = new ConcurrentHashMap<>();
    private final Map<Class<?>, Boolean> classes = new ConcurrentHashMap<>();
    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private volatile Consumer<LockedMethod> scheduledCheck = _ -> {};

    public LockedMethods(ConfigurableListableBeanFactory beanFactory, LockManagers managers) {
        this.beanFactory = beanFactory;
        this.managers = managers;
    }

    /** Returns the locked method that a call of the given method executes; {@code null} if it is not locked. */
    public @Nullable LockedMethod find(Method method, Class<?> beanClass) {
        if (method.isSynthetic() && !method.isBridge()) {
            return null; // Kotlin copies the annotations of an open suspend function to a method that it generates
        }
        // Not computeIfAbsent: reading an annotation can create other beans, whose methods are looked up here, too.
        Class<?> targetClass = ClassUtils.getUserClass(beanClass);
        MethodClassKey key = new MethodClassKey(method, targetClass);
        Optional<LockedMethod> known = methods.get(key);
        if (known == null) {
            Method specific = specific(method, targetClass);
            known = specific.equals(method)
                    ? read(specific, targetClass)
                    : Optional.ofNullable(find(specific, targetClass));
            Optional<LockedMethod> raced = methods.putIfAbsent(key, known);
            known = raced == null ? known : raced;
        }
        return known.orElse(null);
    }

    /**
     * Whether a class has locked methods.
     *
     * @throws InvalidLockException if one of their annotations is invalid
     */
    public boolean isLocked(Class<?> beanClass) {
        Boolean known = classes.get(beanClass);
        if (known == null) {
            Class<?> targetClass = ClassUtils.getUserClass(beanClass);
            Set<Method> candidates = LockCandidates.of(beanClass);
            known = candidates.stream()
                            .filter(method -> isLocked(method, targetClass))
                            .count()
                    > 0;
            if (!known) {
                checkUnlocked(targetClass);
            } else if (!classes.containsKey(targetClass)) { // a class is scanned again for each of its proxy classes
                checkClass(targetClass);
                checkSelfInvocation(targetClass, candidates);
            }
            classes.put(beanClass, known);
        }
        return known;
    }

    /** Whether a method of the beans created so far has {@code guarantee = CORRECTNESS}. */
    public boolean needFence() {
        return methods.values().stream().flatMap(Optional::stream).anyMatch(LockedMethod::isFenced);
    }

    /** Whether the beans created so far have locked methods, and all of them are scheduled. */
    public boolean areAllScheduled() {
        List<LockedMethod> all =
                methods.values().stream().flatMap(Optional::stream).toList();
        return !all.isEmpty() && all.stream().allMatch(LockedMethod::isScheduled);
    }

    /** Whether an annotation of the beans created so far has this lock name, such as {@code order:#{#id}}. */
    public boolean declares(String name) {
        return names.contains(name);
    }

    /** The methods of the beans created so far that have a schedule. */
    public Stream<LockedMethod> scheduled() {
        return methods.values().stream()
                .flatMap(Optional::stream)
                .filter(LockedMethods::isScheduled)
                .distinct();
    }

    /** Applies a check to the {@linkplain #scheduled() scheduled methods}, including those of beans created later. */
    public void checkScheduled(Consumer<LockedMethod> check) {
        scheduledCheck = check;
        scheduled().forEach(check);
    }

    private static boolean isScheduled(LockedMethod locked) {
        return !JobSchedule.annotations(locked.method()).isEmpty();
    }

    /** The methods of a class in whose transactions the library enters a fence. */
    public Set<LockedMethod> fencedInTransaction(Class<?> beanClass) {
        if (!isLocked(beanClass)) {
            return Set.of();
        }
        return LockCandidates.of(beanClass).stream()
                .map(method -> find(method, beanClass))
                .filter(locked -> locked != null && locked.isFencedInTransaction())
                .collect(Collectors.toSet());
    }

    /** Whether a class or its methods have lock annotations, valid or not. */
    public static boolean areDeclaredBy(Class<?> type) {
        return LockCandidates.of(type).stream()
                .anyMatch(method -> !LockAnnotations.of(method, type).isEmpty());
    }

    /** Whether a method is locked. Rejects an annotated method whose calls would run without the lock. */
    private boolean isLocked(Method candidate, Class<?> targetClass) {
        Method runs = specific(candidate, targetClass);
        String obstacle = ProxyRules.obstacle(runs, targetClass);
        boolean locked = obstacle == null
                ? find(candidate, targetClass) != null
                : !LockAnnotations.of(runs, targetClass).isEmpty();
        if (!locked && (runs.equals(candidate) || !isDeclaredLocked(candidate))) {
            return false;
        }
        if (obstacle != null) {
            throw new InvalidLockException(
                    runs,
                    "a proxy cannot intercept a method that is " + obstacle,
                    "Make it public, neither static nor final, and call it from another bean");
        }
        if (!locked) {
            throw new InvalidLockException(
                    candidate,
                    "calls run %s instead, which has no annotation".formatted(InvalidLockException.describe(runs)),
                    "Repeat the annotation there");
        }
        return true;
    }

    private static boolean isDeclaredLocked(Method method) {
        return !LockAnnotations.of(method, method.getDeclaringClass()).isEmpty();
    }

    private Optional<LockedMethod> read(Method method, Class<?> targetClass) {
        List<DistributedLock> locks = LockAnnotations.of(method, targetClass);
        if (locks.isEmpty()) {
            return Optional.empty();
        }
        LockedMethod locked = new LockedMethod(method, targetClass, locks, beanFactory);
        managers.check(locked);
        locked.templates().forEach(names::add);
        ResultCheck.checkDeclared(method, targetClass);
        if (isScheduled(locked)) {
            scheduledCheck.accept(locked);
        }
        return Optional.of(locked);
    }

    /** An abstract class is only the declared type of a bean, during AOT processing. */
    private static void checkUnlocked(Class<?> type) {
        if (!Modifier.isAbstract(type.getModifiers())
                && !LockAnnotations.on(type).isEmpty()) {
            throw new InvalidLockException(
                    type.getName(),
                    "it covers no method: it applies only to the public methods, jobs and listeners that the class or a"
                            + " subclass declares",
                    "Annotate the method that other beans call, and override it first if it is inherited",
                    null);
        }
    }

    private void checkSelfInvocation(Class<?> type, Set<Method> candidates) {
        List<LockedMethod> locked = candidates.stream()
                .flatMap(method -> Stream.ofNullable(find(method, type)))
                .toList();
        SelfInvocationCheck.check(type, locked, method -> find(method, type), managers);
    }

    /** Rejects a final class. Spring's own message would not say why the class needs a proxy. */
    private void checkClass(Class<?> type) {
        boolean isFinal =
                Modifier.isFinal(type.getModifiers()) && !Proxy.isProxyClass(type) && !ClassUtils.isLambdaClass(type);
        if (isFinal && (type.getInterfaces().length == 0 || proxiesClasses())) {
            throw new InvalidLockException(
                    type.getName(),
                    "the class is final, so Spring cannot create a proxy for it",
                    "Remove 'final' (in Kotlin: add 'open', or use the Spring compiler plugin)",
                    null);
        }
    }

    private boolean proxiesClasses() {
        String creator = AopConfigUtils.AUTO_PROXY_CREATOR_BEAN_NAME;
        return beanFactory.containsBean(creator)
                && beanFactory.getBean(creator, ProxyConfig.class).isProxyTargetClass();
    }

    /** Returns the method that a call executes, or the interface method if the bean's class is a JDK proxy. */
    private static Method specific(Method method, Class<?> targetClass) {
        if (Modifier.isStatic(method.getModifiers()) || Modifier.isPrivate(method.getModifiers())) {
            return method;
        }
        Method specific = AopUtils.getMostSpecificMethod(method, targetClass);
        return Proxy.isProxyClass(specific.getDeclaringClass())
                ? ClassUtils.getInterfaceMethodIfPossible(specific, targetClass)
                : specific;
    }
}
