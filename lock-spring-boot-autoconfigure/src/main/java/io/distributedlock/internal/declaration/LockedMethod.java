package io.distributedlock.internal.declaration;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockMode;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Fencing;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.annotation.OnContention;
import io.distributedlock.annotation.OnLoss;
import io.distributedlock.annotation.OnOutage;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.internal.Durations;
import io.distributedlock.internal.name.MethodExpressions;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.expression.EvaluationContext;
import org.springframework.scheduling.annotation.Scheduled;

/** A method with its lock annotations, which are parsed and validated once. */
public final class LockedMethod {

    /** Matches a lock name with a variable inside an expression. */
    private static final Pattern USES_ARGUMENT = Pattern.compile("#\\{[^}]*(#(?!root\\b)\\w|\\bargs\\b)");

    private final Method method;
    private final DistributedLock common;
    private final List<LockDeclaration> declarations;
    private final MethodExpressions expressions;
    private final SkipOrFallback skipOrFallback;
    private final CompletionType completion;
    private final @Nullable JobSchedule schedule;
    private final boolean takesOver;
    private final boolean isAsync;
    private final boolean isScheduled;

    // Each call needs these, and reading an annotation takes reflection.
    private final OnLoss onLoss;
    private final OnOutage onOutage;
    private final OnContention onContention;
    private final Guarantee guarantee;
    private final Fencing fencing;
    private final String manager;

    /**
     * @param locks the annotations; at least one
     * @throws InvalidLockException if they are invalid
     */
    LockedMethod(
            Method method, Class<?> targetClass, List<DistributedLock> locks, ConfigurableBeanFactory beanFactory) {
        this.completion = CompletionType.of(method, targetClass);
        new AnnotationValidator(method, completion).check(locks);
        this.method = method;
        this.common = locks.getFirst();
        this.onLoss = common.onLoss();
        this.onOutage = common.onOutage();
        this.onContention = common.onContention();
        this.guarantee = common.guarantee();
        this.fencing = common.fencing();
        this.manager = common.manager();
        this.expressions = new MethodExpressions(method, InvalidLockException.describe(method), beanFactory);
        this.schedule = JobSchedule.of(method, expressions::resolvePlaceholders);
        try {
            this.declarations = locks.stream()
                    .map(lock -> LockDeclaration.read(lock, expressions, schedule))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new InvalidLockException(method, String.valueOf(e.getMessage()), "Correct the annotation", e);
        }
        this.isAsync = CompletionType.isAsync(method, targetClass);
        MergedAnnotations annotations = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
        this.takesOver = annotations
                .get(ScheduledLock.class)
                .getValue("takeOver", Boolean.class)
                .orElse(false);
        if (takesOver) {
            TakeOverRules.check(
                    method,
                    annotations,
                    isAsync,
                    declarations.stream().flatMap(LockDeclaration::templates).count());
        }
        this.isScheduled = annotations.isPresent(Scheduled.class);
        if (!JobSchedule.annotations(method).isEmpty() && (schedule == null || !schedule.isOff())) {
            rejectUnclearJob(declarations.getFirst().times());
        }
        if (JobSchedule.annotations(method).isEmpty() && hasAutoMinHoldTime()) {
            rejectJobForEachArgument();
        }
        this.skipOrFallback = new SkipOrFallback(common, method, targetClass);
    }

    /** Returns the annotated method. */
    public Method method() {
        return method;
    }

    /** Whether the annotation is on the method or one that it overrides, as opposed to its class. */
    public boolean hasOwnAnnotation() {
        return !LockAnnotations.on(method).isEmpty();
    }

    List<LockDeclaration> declarations() {
        return declarations;
    }

    /** Whether its locks only limit the number of concurrent calls. */
    public boolean hasOnlySemaphores() {
        return declarations.stream().allMatch(LockDeclaration::isSemaphore);
    }

    boolean hasFallback(Method other) {
        return common.fallback().equals(other.getName());
    }

    /** Returns how the method signals that its work is done. */
    public CompletionType completion() {
        return completion;
    }

    /** Whether a call that has lost its lock ends with an exception. */
    public boolean throwsOnLoss() {
        return onLoss != OnLoss.IGNORE;
    }

    /** Whether a call is interrupted when it loses its lock. */
    public boolean interruptsOnLoss() {
        return onLoss == OnLoss.INTERRUPT;
    }

    /** Whether the method has {@code guarantee = CORRECTNESS}. */
    boolean isFenced() {
        return guarantee == Guarantee.CORRECTNESS;
    }

    /** Whether the library enters a fence, in the method's transaction. */
    public boolean isFencedInTransaction() {
        return isFenced() && fencing == Fencing.TRANSACTION;
    }

    /** Whether the method must enter a fence itself. */
    public boolean isFencedManually() {
        return isFenced() && fencing == Fencing.MANUAL;
    }

    /**
     * Returns the schedule in the method's annotations; {@code null} if it is not scheduled, or has no schedule
     * that instances can share.
     */
    public @Nullable JobSchedule schedule() {
        return schedule;
    }

    /** Whether the method is {@code @Scheduled}. */
    public boolean isScheduled() {
        return isScheduled;
    }

    /** Whether the method is {@code @Async}. */
    public boolean isAsync() {
        return isAsync;
    }

    /** Whether another instance takes over a run that this instance does not finish. */
    public boolean takesOver() {
        return takesOver;
    }

    /** Returns the lock that every call acquires; empty if its name depends on the call, or there are several. */
    public Optional<LockRequest> commonLock() {
        EvaluationContext noCall = expressions.call(null, new Object[method.getParameterCount()]);
        try {
            List<LockRequest> locks = declarations.stream()
                    .flatMap(declaration -> declaration.requests(noCall).stream())
                    .toList();
            return locks.size() == 1 ? Optional.of(locks.getFirst()) : Optional.empty();
        } catch (IllegalArgumentException _) { // it depends on the call
            return Optional.empty();
        }
    }

    /** Returns the bean name of the {@code LockManager}; empty if the annotation names none. */
    public String manager() {
        return manager;
    }

    /** Whether the minHoldTime follows the schedule, as that of {@link ScheduledLock} does by default. */
    public boolean hasAutoMinHoldTime() {
        return declarations.getFirst().isAuto();
    }

    /** A loop over such calls reaches each name at another time on each instance. */
    private void rejectJobForEachArgument() {
        if (method.getParameterCount() > 0
                && declarations.getFirst().templates().anyMatch(USES_ARGUMENT.asPredicate())) {
            throw new InvalidLockException(
                    method,
                    "it has no schedule, so its runs are not recorded, and an instance that calls it over 30 s after"
                            + " another would repeat the work",
                    "Put @ScheduledLock on the @Scheduled method that calls it, or set a minHoldTime that outlasts"
                            + " the slowest instance's run of that method");
        }
    }

    /** Both meanings are in use, and a wrong guess would silently repeat or drop work. */
    private void rejectUnclearJob(LockRequest lock) {
        if (lock.mode() == LockMode.EXCLUSIVE
                && lock.waitTime() == null
                && lock.minHoldTime().isZero()) {
            throw invalid(
                    "it is scheduled on every instance, and each of them would run it, one after the other",
                    "To run it once, use @ScheduledLock instead. To run it on each instance, set a waitTime");
        }
    }

    /** Rejects a minHoldTime beyond the manager's default maxHoldTime, with which every call would fail. */
    void checkMinHoldTime(Duration defaultMaxHoldTime) {
        declarations.stream()
                .map(LockDeclaration::times)
                .filter(times ->
                        times.maxHoldTime() == null && times.minHoldTime().compareTo(defaultMaxHoldTime) > 0)
                .findFirst()
                .ifPresent(times -> {
                    throw invalid(
                            "its minHoldTime of %s is longer than the lock.max-hold-time of %s"
                                    .formatted(
                                            Durations.format(times.minHoldTime()),
                                            Durations.format(defaultMaxHoldTime)),
                            "Set a longer maxHoldTime on the method, or a shorter minHoldTime");
                });
    }

    /**
     * Returns the distinct locks that a call needs; empty if no condition is true. Call this before the method runs,
     * because the method may change its arguments.
     *
     * @param target the bean itself, not its proxy
     * @param bypassed receives the name template of each lock whose condition is false
     */
    public List<LockRequest> requests(Object target, @Nullable Object[] arguments, Consumer<String> bypassed) {
        EvaluationContext call = expressions.call(target, arguments);
        Map<String, LockRequest> byName = new LinkedHashMap<>(2);
        try {
            for (LockDeclaration declaration : declarations) {
                if (declaration.applies(call)) {
                    declaration.requests(call).forEach(request -> byName.putIfAbsent(request.name(), request));
                } else {
                    declaration.templates().forEach(bypassed);
                }
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(InvalidLockException.annotationOn(method) + ": " + e.getMessage(), e);
        }
        return List.copyOf(byName.values());
    }

    /** Whether the annotation leaves open how long a call waits, and has it throw afterwards. */
    public boolean hasDefaultWait() {
        return declarations.getFirst().times().waitTime() == null
                && onContention == OnContention.THROW
                && !goesOnInOutage();
    }

    /** Whether a call is skipped if its locks cannot be acquired. */
    public boolean skipsOnContention() {
        return onContention == OnContention.SKIP;
    }

    /** Throws, skips the call or runs the fallback, as {@code onContention} says. */
    public @Nullable Object onContention(MethodInvocation call, LockNotAcquiredException cause) throws Throwable {
        return skipOrFallback.onContention(call, cause);
    }

    /** Whether a call runs the method or its fallback during an outage, instead of throwing. */
    public boolean goesOnInOutage() {
        return onOutage != OnOutage.THROW;
    }

    /** Whether a call runs the method without its locks after this failure. */
    public boolean runsDespite(LockBackendException failure) {
        return onOutage == OnOutage.RUN && failure.isOutage();
    }

    /**
     * Throws or runs the fallback, as {@code onOutage} says, unless the method {@linkplain #runsDespite runs anyway}.
     */
    public @Nullable Object onStoreFailure(MethodInvocation call, LockBackendException cause) throws Throwable {
        return skipOrFallback.onStoreFailure(call, cause);
    }

    /** Rejects the result, or the value of a future or {@code Mono}, if it has work that the declared type hides. */
    public void checkResult(@Nullable Object value) {
        ResultCheck.checkValue(method, value);
    }

    /** Creates the exception for {@code takeOver} on a method without due times that instances share. */
    public InvalidLockException withoutDueTimes() {
        return TakeOverRules.withoutDueTimes(method);
    }

    /** Creates the exception for an invalid annotation on this method. */
    public InvalidLockException invalid(String problem, String fix) {
        return new InvalidLockException(method, problem, fix);
    }

    /** Returns the name templates. */
    public List<String> templates() {
        return declarations.stream().flatMap(LockDeclaration::templates).toList();
    }

    /** Returns the class, method name and parameter types. */
    @Override
    public String toString() {
        return InvalidLockException.describe(method);
    }
}
