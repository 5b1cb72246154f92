package io.distributedlock.internal.properties;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Finds property values with quotes, comments or invisible characters, such as {@code lock.namespace="shop"}: only YAML
 * removes the quotes. Instances that read different values do not share locks. The value is reported but not corrected,
 * because all running instances may be using it as it is.
 */
public final class SuspiciousValueCheck {

    private static final String SUSPICIOUS = "\"'`´＂＇„‚\\p{Pi}\\p{Pf}\\p{Z}\\p{Cf}\\p{Cntrl}";
    private static final Pattern AROUND = Pattern.compile("^[%1$s]+|[%1$s]+$".formatted(SUSPICIOUS));
    private static final Pattern BETWEEN = Pattern.compile("[^%1$s].*[^%1$s]".formatted(SUSPICIOUS), Pattern.DOTALL);

    /** In a {@code .properties} file, a comment after a value is part of the value. */
    private static final Pattern COMMENT = Pattern.compile("(\\s#|#\\s).*", Pattern.DOTALL);

    /** Some languages and emojis need joiners. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cf}&&[^\\u200C\\u200D]]");

    private static final Pattern NO_BREAK_SPACE = Pattern.compile("[\\u00A0\\u2007\\u202F]");

    /** Characters that are invisible or ambiguous in a log. */
    private static final Pattern HIDDEN = Pattern.compile("^ | $|[^ -~\\p{L}\\p{N}]");

    private static final Pattern NOT_ASCII = Pattern.compile("[^ -~]");

    /** Properties whose values may contain passwords. */
    private static final Pattern URLS = Pattern.compile("lock\\..*\\.(urls?|endpoints)");

    /** May be a query, which may end with a quote. Other values fail the startup. */
    private static final String DIALECT = "lock.jdbc.dialect";

    private final Binder binder;
    private final List<String> findings = new ArrayList<>();

    private SuspiciousValueCheck(Environment environment) {
        this.binder = Binder.get(environment);
    }

    /** Returns one message per suspicious value, with the fix. */
    public static List<String> findings(Environment environment, PropertyKeys keys) {
        SuspiciousValueCheck search = new SuspiciousValueCheck(environment);
        keys.forEach(search::checkProperty);
        if (!StringUtils.hasText(
                search.binder.bind("lock.namespace", String.class).orElse(""))) {
            search.check("spring.application.name");
        }
        return search.findings;
    }

    private void checkProperty(String key, Class<?> type) {
        if (type == List.class) {
            binder.bind(key, Bindable.listOf(String.class))
                    .ifBound(values -> values.forEach(value -> check(key, value)));
        } else if (type == String.class && !key.endsWith(".password") && !key.equals(DIALECT)) {
            check(key);
        }
    }

    private void check(String key) {
        binder.bind(key, String.class).ifBound(value -> check(key, value));
    }

    private void check(String key, String value) {
        String intended = intended(value);
        if (value.isBlank() || intended.equals(value)) {
            return;
        }
        String read = escaped(HIDDEN, shown(key, value));
        String write = escaped(decoded(value).equals(value) ? HIDDEN : NOT_ASCII, shown(key, intended));
        String comment = COMMENT.matcher(value).find() ? " Put comments on a separate line." : "";
        findings.add(("%1$s=%2$s contains quotes, spaces or invisible characters, which are part"
                        + " of the value.%4$s Instances configured with %3$s may not share locks with this one."
                        + " To change the value, stop all instances and write %1$s=%3$s")
                .formatted(key, read, write, comment));
    }

    private static String shown(String key, String value) {
        return URLS.matcher(key).matches() ? BETWEEN.matcher(value).replaceAll("...") : value;
    }

    private static String intended(String value) {
        String uncommented = COMMENT.matcher(decoded(value)).replaceFirst("");
        String text = AROUND.matcher(Normalizer.normalize(uncommented, Normalizer.Form.NFC))
                .replaceAll("");
        return NO_BREAK_SPACE.matcher(INVISIBLE.matcher(text).replaceAll("")).replaceAll(" ");
    }

    /** Spring Boot reads {@code .properties} files as ISO 8859-1, but editors save them as UTF-8. */
    private static String decoded(String value) {
        if (value.chars().anyMatch(c -> c > 0xFF)) {
            return value;
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(value.getBytes(StandardCharsets.ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException _) { // not UTF-8
            return value;
        }
    }

    /** Replaces the characters with Unicode escapes, as in {@code .properties} files. */
    private static String escaped(Pattern characters, String text) {
        return characters
                .matcher(text)
                .replaceAll(match -> match.group()
                        .chars()
                        .mapToObj(c -> String.format(Locale.ROOT, "\\\\u%04X", c))
                        .collect(Collectors.joining()));
    }
}
