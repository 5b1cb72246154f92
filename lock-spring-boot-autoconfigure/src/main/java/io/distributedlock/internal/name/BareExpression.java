package io.distributedlock.internal.name;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.BeanReference;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.FloatLiteral;
import org.springframework.expression.spel.ast.LongLiteral;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.StringLiteral;
import org.springframework.expression.spel.ast.TypeReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpressionParser;

/**
 * A name that is SpEL as a whole, as other lock libraries and {@code @Cacheable} expect it. As text, it would be one
 * lock for all calls, or contain quotes.
 *
 * @param fix the name to write instead
 * @param isCertain whether no program can have meant the name as text
 */
record BareExpression(String fix, boolean isCertain) {

    private static final SpelExpressionParser PARSER = new SpelExpressionParser();
    private static final Pattern BRACES = Pattern.compile("#\\{([^{}]*)}");

    /** Text that is joined to an expression as if it were part of it. */
    private static final Pattern CONCATENATED = Pattern.compile("^'[^']*'\\s*\\+\\s*#\\{|}\\s*\\+\\s*'[^']*'");

    private static final Pattern PLAIN_TEXT = Pattern.compile("([^#{}']|(?<=\\$)\\{[^{}]*})*");

    private static final Pattern JOINS_TEXT = Pattern.compile("'\\s*\\+|\\+\\s*'");

    /** Returns the fix as a message states it, with a warning if a concatenation could not be split. */
    String advice() {
        String advice = "write \"" + fix + "\"";
        return JOINS_TEXT.matcher(fix).find()
                ? "make sure that no operand of + can be null, which SpEL would join as the text 'null', and " + advice
                : advice;
    }

    static Optional<BareExpression> of(String name) {
        boolean hasBraces = name.contains("#{");
        if (hasBraces && !CONCATENATED.matcher(name).find()) {
            return Optional.empty();
        }
        String spel = hasBraces ? BRACES.matcher(name).replaceAll("$1") : name;
        try {
            return of(spel, PARSER.parseRaw(spel).getAST(), hasBraces);
        } catch (RuntimeException | StackOverflowError _) { // the parser has no single exception for what is not SpEL
            return Optional.empty();
        }
    }

    private static Optional<BareExpression> of(String spel, SpelNode root, boolean hasBraces) {
        if (hasPlainWord(root)) {
            return Optional.empty();
        }
        boolean usesBean =
                has(root, BeanReference.class) && (has(root, MethodReference.class) || has(root, StringLiteral.class));
        boolean isCertain = usesBean || has(root, VariableReference.class) || has(root, TypeReference.class);
        return isCertain
                        || has(root, StringLiteral.class)
                        || (has(root, BeanReference.class) && root.getChildCount() > 0)
                ? Optional.of(new BareExpression(
                        joinsText(root) && canBeSplit(root) ? template(root) : "#{" + spel + "}",
                        isCertain && !hasBraces))
                : Optional.empty();
    }

    /** Whether a {@code +} concatenates. Without a string among its operands, it may add numbers. */
    private static boolean joinsText(SpelNode node) {
        return node instanceof OpPlus
                && children(node).anyMatch(child -> child instanceof StringLiteral || joinsText(child));
    }

    /** A template rejects an optional part when it is empty, and SpEL prints numbers without their suffix. */
    private static boolean canBeSplit(SpelNode node) {
        if (node instanceof StringLiteral literal) {
            return !"".equals(literal.getLiteralValue().getValue());
        }
        return !(node instanceof LongLiteral || node instanceof FloatLiteral)
                && children(node).allMatch(BareExpression::canBeSplit);
    }

    /** Gives each operand its own braces, because SpEL joins null and blank values without an error. */
    private static String template(SpelNode node) {
        if (joinsText(node)) {
            return children(node).map(BareExpression::template).collect(Collectors.joining());
        }
        return node instanceof StringLiteral literal
                        && literal.getLiteralValue().getValue() instanceof String text
                        && PLAIN_TEXT.matcher(text).matches()
                ? text
                : "#{" + node.toStringAST() + "}";
    }

    /** SpEL reads {@code order-#id} as a subtraction from the property {@code order}. */
    private static boolean hasPlainWord(SpelNode node) {
        if (node instanceof CompoundExpression) {
            return hasPlainWord(node.getChild(0));
        }
        return node instanceof PropertyOrFieldReference || children(node).anyMatch(BareExpression::hasPlainWord);
    }

    private static boolean has(SpelNode node, Class<?> type) {
        return type.isInstance(node) || children(node).anyMatch(child -> has(child, type));
    }

    private static Stream<SpelNode> children(SpelNode node) {
        return IntStream.range(0, node.getChildCount()).mapToObj(node::getChild);
    }
}
