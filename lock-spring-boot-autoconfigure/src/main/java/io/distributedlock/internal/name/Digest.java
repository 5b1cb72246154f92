package io.distributedlock.internal.name;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The {@code digest} function of lock names: the first 128 bits of the SHA-256 of a value's content. Instances of different
 * versions must agree on it, so the encoding must never change.
 */
final class Digest {

    private static final int MAX_DEPTH = 32;
    private static final int BYTES = 16;

    private Digest() {}

    /** @throws IllegalArgumentException if the value contains something without a stable content */
    static String of(@Nullable Object value) {
        return hash(encode(value, 0).getBytes(UTF_8));
    }

    private static String hash(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }

    private static String encode(@Nullable Object wrapped, int depth) {
        Object value = KeyParts.unwrap(wrapped);
        if (value == null) {
            return "-";
        }
        if (depth > MAX_DEPTH) {
            throw refused(value, "is nested more than %d levels deep, or contains itself".formatted(MAX_DEPTH));
        }
        if (value instanceof byte[] bytes) {
            return "b" + hash(bytes);
        }
        if (value instanceof Map<?, ?> map) {
            return join(
                    "m",
                    map.entrySet().stream()
                            .map(entry -> encode(entry.getKey(), depth + 1) + encode(entry.getValue(), depth + 1))
                            .sorted());
        }
        if (value instanceof Set<?> set) {
            return join(
                    "s", set.stream().map(element -> encode(element, depth + 1)).sorted());
        }
        if (value instanceof Collection<?> || ObjectUtils.isArray(value)) {
            Collection<?> list =
                    value instanceof Collection<?> all ? all : Arrays.asList(ObjectUtils.toObjectArray(value));
            return join("l", list.stream().map(element -> encode(element, depth + 1)));
        }
        return value instanceof Enum<?> || KeyText.isPlatformType(value.getClass())
                ? text(scalar(value))
                : fields(value, depth);
    }

    private static String join(String kind, Stream<String> parts) {
        return parts.collect(Collectors.joining("", kind + "(", ")"));
    }

    /** The length keeps ("ab", "c") apart from ("a", "bc"). */
    private static String text(String text) {
        return text.length() + ":" + text;
    }

    private static String scalar(Object value) {
        if (value instanceof Double || value instanceof Float) {
            double number = ((Number) value).doubleValue(); // its toString() depends on the JDK
            return Double.isFinite(number) ? KeyText.of(new BigDecimal(number)) : value.toString();
        }
        if (value instanceof Date date) {
            return Long.toString(millis(date));
        }
        if (value.getClass().getPackageName().equals("java.time")) {
            return value.toString();
        }
        try {
            return KeyText.of(value);
        } catch (IllegalArgumentException e) {
            throw refused(value, "has no stable content");
        }
    }

    @SuppressWarnings("JavaUtilDate") // the application's type
    private static long millis(Date date) {
        return date.getTime();
    }

    /** Omits null fields, so that a release can add an optional one. */
    private static String fields(Object value, int depth) {
        Class<?> type = value.getClass();
        if (declaringEquals(type) == Object.class) {
            throw refused(value, "does not override equals(), so its content may not identify it");
        }
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(
                type,
                fields::add,
                field -> !field.isSynthetic() && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0);
        if (fields.isEmpty() || !fields.stream().allMatch(Field::trySetAccessible)) {
            throw refused(value, "has no fields, or fields that cannot be read");
        }
        return join(
                "o",
                fields.stream()
                        .filter(field -> ReflectionUtils.getField(field, value) != null)
                        .map(field -> text(field.getName()) + encode(ReflectionUtils.getField(field, value), depth + 1))
                        .sorted());
    }

    private static Class<?> declaringEquals(Class<?> type) {
        try {
            return type.getMethod("equals", Object.class).getDeclaringClass();
        } catch (NoSuchMethodException notFoundInANativeImage) {
            return Object.class;
        }
    }

    private static IllegalArgumentException refused(Object value, String problem) {
        return new IllegalArgumentException(
                "digest() cannot use a %s, which %s; pass the values that identify the request, like digest({#order.id, #amount})"
                        .formatted(value.getClass().getName(), problem));
    }
}
