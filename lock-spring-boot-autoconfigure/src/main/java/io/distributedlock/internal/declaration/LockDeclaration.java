package io.distributedlock.internal.declaration;

import io.distributedlock.LockMode;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.internal.name.MethodExpressions;
import io.distributedlock.internal.name.NameTemplate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.EvaluationException;
import org.springframework.expression.Expression;
import org.springframework.expression.spel.ast.BooleanLiteral;
import org.springframework.expression.spel.ast.Literal;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.util.StringUtils;

/**
 * One parsed and validated lock annotation.
 *
 * @param condition decides whether a call needs these locks; {@code null} if every call does
 * @param times a prototype request with the declared mode and durations, but without the final name
 * @param isAuto whether the minHoldTime follows the schedule
 */
record LockDeclaration(List<NameTemplate> names, @Nullable Expression condition, LockRequest times, boolean isAuto) {

    /** As a minHoldTime: 30 s, or half the time between two runs if that is less. */
    private static final String AUTO = "auto";

    private static final Duration AUTO_LIMIT = Duration.ofSeconds(30);

    /** @throws IllegalArgumentException if the annotation is invalid; the message gives the reason and the fix */
    static LockDeclaration read(DistributedLock lock, MethodExpressions expressions, @Nullable JobSchedule schedule) {
        List<NameTemplate> names =
                Arrays.stream(lock.name()).map(expressions::template).toList();
        Expression condition = lock.condition().isEmpty() ? null : readCondition(lock.condition(), expressions);
        boolean isAuto = isAuto(lock.minHoldTime(), expressions);
        Duration minHoldTime =
                isAuto ? autoMinHoldTime(schedule) : duration("minHoldTime", lock.minHoldTime(), expressions);
        LockRequest times = new LockRequest(
                StringUtils.truncate(names.getFirst().text()),
                lock.permits() == 0 ? lock.mode() : LockMode.SHARED,
                lock.permits(),
                duration("waitTime", lock.waitTime(), expressions),
                duration("leaseTime", lock.leaseTime(), expressions),
                duration("maxHoldTime", lock.maxHoldTime(), expressions),
                minHoldTime == null ? Duration.ZERO : minHoldTime,
                null);
        return new LockDeclaration(names, condition, times, isAuto);
    }

    private static boolean isAuto(String minHoldTime, MethodExpressions expressions) {
        try {
            return expressions.resolvePlaceholders(minHoldTime).strip().equalsIgnoreCase(AUTO);
        } catch (IllegalArgumentException _) { // reported with the duration
            return false;
        }
    }

    private static Duration autoMinHoldTime(@Nullable JobSchedule schedule) {
        Instant next = schedule == null || schedule.isEndless() ? null : schedule.next(Instant.now());
        Instant later = schedule == null || next == null ? null : schedule.next(next);
        Duration half =
                later == null ? AUTO_LIMIT : Duration.between(next, later).dividedBy(2);
        return half.compareTo(AUTO_LIMIT) < 0 ? half : AUTO_LIMIT;
    }

    /** Evaluates the condition for one call. */
    boolean applies(EvaluationContext call) {
        return condition == null || isTrue(condition, call);
    }

    /** Returns one request for each lock name of a call. */
    List<LockRequest> requests(EvaluationContext call) {
        List<LockRequest> requests = new ArrayList<>(1);
        for (NameTemplate template : names) {
            template.names(call).forEach(name -> requests.add(request(name, template.text())));
        }
        return requests;
    }

    Stream<String> templates() {
        return names.stream().map(NameTemplate::text);
    }

    /**
     * Whether each of these locks may be among the others, and at least as strong there. A condition may be false, and
     * a name that is only an expression may be any name.
     */
    boolean isCoveredBy(List<LockDeclaration> others) {
        List<String> held = others.stream()
                .filter(other -> other.maxHolders() <= maxHolders())
                .flatMap(other -> other.names.stream())
                .map(NameTemplate::withoutExpressions)
                .toList();
        return condition != null
                || held.contains("#{}")
                || names.stream().map(NameTemplate::withoutExpressions).allMatch(held::contains);
    }

    boolean isSemaphore() {
        return times.permits() > 0;
    }

    private int maxHolders() {
        if (times.mode() == LockMode.EXCLUSIVE) {
            return 1;
        }
        return times.permits() == 0 ? Integer.MAX_VALUE : times.permits();
    }

    private LockRequest request(String name, String template) {
        return new LockRequest(
                name,
                times.mode(),
                times.permits(),
                times.waitTime(),
                times.leaseTime(),
                times.maxHoldTime(),
                times.minHoldTime(),
                template);
    }

    private static Expression readCondition(String text, MethodExpressions expressions) {
        if (text.contains("#{")) {
            throw new IllegalArgumentException(
                    "its condition '%s' is already SpEL; write it without '#{' and '}'".formatted(text));
        }
        Expression condition;
        try {
            condition = expressions.expression(expressions.resolvePlaceholders(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("its condition '%s' is invalid: %s".formatted(text, e.getMessage()), e);
        }
        if (condition instanceof SpelExpression spel
                && spel.getAST() instanceof Literal literal
                && !(literal instanceof BooleanLiteral)) {
            throw notABoolean(condition, literal.getLiteralValue().getValue());
        }
        return condition;
    }

    private static boolean isTrue(Expression condition, EvaluationContext call) {
        Object value;
        try {
            value = condition.getValue(call);
        } catch (EvaluationException e) {
            throw new IllegalArgumentException(
                    "its condition '%s' could not be evaluated: %s"
                            .formatted(condition.getExpressionString(), MethodExpressions.reason(e)),
                    e);
        }
        if (value instanceof Boolean result) {
            return result;
        }
        throw notABoolean(condition, value);
    }

    private static IllegalArgumentException notABoolean(Expression condition, @Nullable Object value) {
        return new IllegalArgumentException(
                "its condition '%s' must be true or false, but was %s; compare, like '#x != null'"
                        .formatted(
                                condition.getExpressionString(),
                                value == null ? "null" : "a " + value.getClass().getName()));
    }

    private static @Nullable Duration duration(String attribute, String text, MethodExpressions expressions) {
        if (text.isEmpty()) {
            return null;
        }
        try {
            String resolved = expressions.resolvePlaceholders(text);
            return resolved.isBlank() ? null : DurationText.parse(resolved);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("its %s is invalid: %s".formatted(attribute, e.getMessage()), e);
        }
    }
}
