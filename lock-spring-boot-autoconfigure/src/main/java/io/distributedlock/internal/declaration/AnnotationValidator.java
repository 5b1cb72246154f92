package io.distributedlock.internal.declaration;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnContention;
import io.distributedlock.annotation.OnOutage;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.context.annotation.Bean;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Rejects attributes that are invalid or contradict each other, and methods whose work the lock would not cover. */
final class AnnotationValidator {

    /**
     * Lifecycle annotations, by name because they may be absent. The container calls their methods without the proxy.
     */
    private static final List<String> LIFECYCLE =
            List.of("jakarta.annotation.PostConstruct", "jakarta.annotation.PreDestroy");

    private static final String BATCH_LISTENERS = "org.springframework.batch.core.annotation";

    private final Method method;
    private final CompletionType completion;

    AnnotationValidator(Method method, CompletionType completion) {
        this.method = method;
        this.completion = completion;
    }

    void check(List<DistributedLock> locks) {
        locks.forEach(this::checkSingle);
        checkReturnType(locks);
        checkLifecycle();
        checkBeanMethod();
        checkBatchListener();
        checkGroup(locks);
        checkContention(locks.getFirst());
    }

    private void checkSingle(DistributedLock lock) {
        if (lock.name().length == 0) {
            throw new InvalidLockException(method, "it has no name", "Name the lock, like \"order:#{#id}\"");
        }
        new CorrectnessValidator(method).check(lock);
    }

    private void checkReturnType(List<DistributedLock> locks) {
        if (completion == CompletionType.UNKNOWN) {
            throw new InvalidLockException(
                    method,
                    "its lock is held until its work is done, and the return type %s does not show when that is"
                            .formatted(CompletionType.resultOf(method).getSimpleName()),
                    KotlinDetector.isSuspendingFunction(method)
                            ? "Add org.jetbrains.kotlinx:kotlinx-coroutines-reactor,"
                                    + " and do not suspend a function that returns a Flow"
                            : "Return a CompletableFuture, CompletionStage, Mono or Flux. Or: "
                                    + AsynchronousTypes.FIX);
        }
        if (!completion.isOnOneThread() && locks.stream().anyMatch(CorrectnessValidator::isInTransaction)) {
            throw new InvalidLockException(
                    method,
                    "guarantee = CORRECTNESS enters a fence in the transaction of one thread, and this method continues"
                            + " after it has returned",
                    "Return a plain value. With R2DBC,"
                            + " remove the guarantee and enter the fence with the first statement of the transaction:"
                            + " see 'R2DBC' on the manual's page 'Fencing tokens'."
                            + " For JDBC transactions or Redis, set fencing = MANUAL and enter a Fence in the method");
        }
    }

    static boolean isLifecycleMethod(Method method) {
        return LIFECYCLE.stream().anyMatch(annotation -> AnnotatedElementUtils.isAnnotated(method, annotation));
    }

    private void checkLifecycle() {
        for (String annotation : LIFECYCLE) {
            if (AnnotatedElementUtils.isAnnotated(method, annotation)) {
                throw new InvalidLockException(
                        method,
                        "the container calls a @%s method on the bean itself, not on the proxy that locks"
                                .formatted(ClassUtils.getShortName(annotation)),
                        InvalidLockException.LOCK_IN_CALLBACK);
            }
        }
    }

    /** On any other {@code @Bean} method, the lock is meant for the creation of the bean. */
    private void checkBeanMethod() {
        Class<?> bean = method.getReturnType();
        if (AnnotatedElementUtils.hasAnnotation(method, Bean.class) && isFunctionalInterface(bean)) {
            throw new InvalidLockException(
                    method,
                    "the lock would cover only the creation of the %s, and not its work"
                            .formatted(bean.getSimpleName()),
                    "Move the annotation to a public method of the bean's class, or of a bean that it calls."
                            + " To lock only the creation, declare the bean's class as the return type");
        }
    }

    /** Some, such as {@code InitializingBean}, lack the annotation {@code @FunctionalInterface}. */
    private static boolean isFunctionalInterface(Class<?> type) {
        return type.isInterface()
                && Stream.of(type.getMethods())
                                .filter(each -> Modifier.isAbstract(each.getModifiers())
                                        && !ReflectionUtils.isObjectMethod(each))
                                .map(each -> List.of(each.getName(), each.getParameterCount()))
                                .distinct()
                                .count()
                        == 1;
    }

    private void checkBatchListener() {
        if (MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).stream()
                .anyMatch(annotation -> annotation.getType().getPackageName().equals(BATCH_LISTENERS))) {
            throw new InvalidLockException(
                    method,
                    "Spring Batch calls an annotated listener method on the bean itself, not on the proxy that locks",
                    "Implement the listener's interface instead of annotating the method");
        }
    }

    private void checkGroup(List<DistributedLock> locks) {
        checkEqual(locks, "waitTime", DistributedLock::waitTime);
        checkEqual(locks, "onContention", DistributedLock::onContention);
        checkEqual(locks, "onOutage", DistributedLock::onOutage);
        checkEqual(locks, "fallback", DistributedLock::fallback);
        checkEqual(locks, "onLoss", DistributedLock::onLoss);
        checkEqual(locks, "guarantee", DistributedLock::guarantee);
        checkEqual(locks, "fencing", DistributedLock::fencing);
        checkEqual(locks, "manager", DistributedLock::manager);
        checkEqual(locks, "minHoldTime", DistributedLock::minHoldTime);
        checkEqual(locks, "maxHoldTime", DistributedLock::maxHoldTime);
    }

    private void checkEqual(List<DistributedLock> locks, String attribute, Function<DistributedLock, Object> value) {
        List<Object> values = locks.stream().map(value).distinct().toList();
        if (values.size() > 1) {
            throw new InvalidLockException(
                    method,
                    "its locks are acquired together, but their annotations differ in %s: %s"
                            .formatted(attribute, values),
                    "Give all of them the same " + attribute);
        }
    }

    private void checkContention(DistributedLock lock) {
        if (lock.onContention() == OnContention.SKIP && !CompletionType.canBeNull(method)) {
            Class<?> type = CompletionType.resultOf(method);
            throw new InvalidLockException(
                    method,
                    "with onContention = SKIP a skipped call returns null, which '%s' cannot be"
                            .formatted(type.getSimpleName()),
                    "Return '%s' (in Kotlin: with a '?') or an Optional, or use THROW or FALLBACK"
                            .formatted(
                                    ClassUtils.resolvePrimitiveIfNecessary(type).getSimpleName()));
        }
        if (lock.onContention() != OnContention.FALLBACK
                && lock.onOutage() != OnOutage.FALLBACK
                && !lock.fallback().isEmpty()) {
            throw new InvalidLockException(
                    method,
                    "fallback = \"%s\" is never called with onContention = %s"
                            .formatted(lock.fallback(), lock.onContention()),
                    "Set onContention = FALLBACK or onOutage = FALLBACK, or remove the fallback");
        }
    }
}
