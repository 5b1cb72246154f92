package io.distributedlock.internal.name;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.util.ClassUtils;

/**
 * Rejects a {@code digest()} of a parameter whose type can never be digested, so that it fails at startup instead of in
 * every call.
 */
final class DigestCheck {

    private static final Logger log = LoggerFactory.getLogger(DigestCheck.class);

    /** Types whose content is used up by reading it, or arrives later. */
    private static final Set<String> STREAMS = Set.of(
            "java.io.InputStream",
            "java.io.Reader",
            "java.util.Iterator",
            "java.util.concurrent.CompletionStage",
            "java.util.concurrent.Flow$Publisher",
            "java.util.concurrent.Future",
            "java.util.stream.BaseStream",
            "kotlinx.coroutines.flow.Flow",
            "org.reactivestreams.Publisher",
            "org.springframework.http.codec.multipart.FilePart");

    private static final int MAX_NESTING = 8;

    private final Method method;
    private final String description;
    private final @Nullable String @Nullable [] parameters;

    DigestCheck(Method method, String description, @Nullable String @Nullable [] parameters) {
        this.method = method;
        this.description = description;
        this.parameters = parameters;
    }

    void check(SpelNode node) {
        if (node instanceof MethodReference call && call.getName().equals("digest")) {
            children(call).forEach(this::checkDigested);
        }
        for (int i = 0; i < node.getChildCount(); i++) {
            SpelNode child = node.getChild(i);
            // In '@hashes.digest(#stream)' and '#root.target.digest(#file)', the method is the application's own.
            boolean hasReceiver = node instanceof CompoundExpression
                    && i > (node.getChild(0).toStringAST().equals("#root") ? 1 : 0);
            (hasReceiver ? children(child) : Stream.of(child)).forEach(this::check);
        }
    }

    /** Only a warning, because such a method may have no content at all. */
    private void warnIfNothingIsSubmitted() {
        List<WebArgument> kinds = IntStream.range(0, method.getParameterCount())
                .filter(i -> ArgumentRole.of(method, i) != ArgumentRole.SUBMITTED)
                .mapToObj(i -> WebArgument.of(method.getParameterTypes()[i]))
                .filter(kind -> kind == WebArgument.CONTEXT || kind == WebArgument.USER)
                .toList();
        if (kinds.size() == method.getParameterCount() && kinds.contains(WebArgument.CONTEXT)) {
            log.warn(
                    "digest() skips the request, the response and the session, and {} has no other input, so all requests"
                            + " of a user get the same lock."
                            + " Bind what the method reads to a parameter, such as a @RequestBody",
                    description);
        }
    }

    private void checkDigested(SpelNode value) {
        if (value instanceof InlineList) {
            children(value).forEach(this::checkDigested);
            return;
        }
        String text = value.toStringAST();
        if (text.equals("#root.args") || text.equals("args")) {
            warnIfNothingIsSubmitted();
        }
        for (int i = 0; i < method.getParameterCount(); i++) {
            String name =
                    parameters == null || i >= parameters.length || parameters[i] == null ? "p" + i : parameters[i];
            if (Stream.of("#root.args", "args", "#p" + i, "#a" + i, "#" + name).anyMatch(text::equals)) {
                checkType(name, ResolvableType.forMethodParameter(method, i), 0);
            }
        }
    }

    private static void checkType(String parameter, ResolvableType declared, int nesting) {
        Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(declared.toClass());
        if (nesting > MAX_NESTING || WebArgument.of(type) != null) {
            return;
        }
        if (type.isArray()) {
            checkType(parameter, declared.getComponentType(), nesting + 1);
        } else if (Stream.of(Collection.class, Map.class, Optional.class)
                .anyMatch(holder -> holder.isAssignableFrom(type))) {
            Stream.of(declared.asCollection(), declared.asMap(), declared.as(Optional.class))
                    .flatMap(holder -> Stream.of(holder.getGenerics()))
                    .forEach(element -> checkType(parameter, element, nesting + 1));
        } else {
            String problem = problem(type);
            if (problem != null) {
                throw new IllegalArgumentException(("digest() cannot use the parameter '%s': a %s %s;"
                                + " list the values that identify the request, like digest({#order.id, #amount})")
                        .formatted(parameter, type.getName(), problem));
            }
        }
    }

    private static @Nullable String problem(Class<?> type) {
        if (WebArgument.withSupertypes(type).map(Class::getName).anyMatch(STREAMS::contains)) {
            return "cannot be read before the method runs";
        }
        if (type == Object.class
                || type.isEnum()
                || Modifier.isAbstract(type.getModifiers())
                || KotlinDetector.isInlineClass(type)) {
            return null;
        }
        if (KeyText.isPlatformType(type)) {
            return isScalar(type) ? null : "has no stable content";
        }
        // A subclass may add what the class lacks.
        return Modifier.isFinal(type.getModifiers()) ? DigestedFields.of(type).problem() : null;
    }

    private static boolean isScalar(Class<?> type) {
        return KeyText.accepts(type)
                || Date.class.isAssignableFrom(type)
                || type.getPackageName().equals("java.time")
                || type.getName().startsWith("java.util.Optional");
    }

    private static Stream<SpelNode> children(SpelNode node) {
        return IntStream.range(0, node.getChildCount()).mapToObj(node::getChild);
    }
}
