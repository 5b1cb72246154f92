package io.distributedlock.internal.name;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * The fields that make up the content of an application's class.
 *
 * @param definesEquality whether the class has fields and overrides {@code equals()}
 * @param problem why the class has no usable content; {@code null} if it has
 */
record DigestedFields(
        List<Field> fields,
        boolean definesEquality,
        @Nullable String problem) {

    static DigestedFields of(Class<?> type) {
        NativeReflection.requireRegistered(type);
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(
                type,
                fields::add,
                field -> !field.isSynthetic() && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0);
        Method equals = ClassUtils.getMethodIfAvailable(type, "equals", Object.class); // a native image may lack it
        boolean overrides = equals != null && equals.getDeclaringClass() != Object.class;
        return new DigestedFields(fields, overrides && !fields.isEmpty(), problem(type, fields, overrides));
    }

    private static @Nullable String problem(Class<?> type, List<Field> fields, boolean overridesEquals) {
        if ((fields.isEmpty() && !type.isRecord()) || !fields.stream().allMatch(Field::trySetAccessible)) {
            return "has no fields, or fields that cannot be read";
        }
        return fields.stream()
                .filter(field -> !overridesEquals && !isProperty(type, field))
                .map(field ->
                        "has neither equals() nor a getter for its field '%s' (add one, or make the field transient)"
                                .formatted(field.getName()))
                .findFirst()
                .orElse(null);
    }

    /** A class that shows all its state is a value, even without {@code equals()}. A service or a stream does not. */
    private static boolean isProperty(Class<?> type, Field field) {
        String capitalized = StringUtils.capitalize(field.getName());
        return Modifier.isPublic(field.getModifiers())
                || Stream.of("get" + capitalized, "is" + capitalized, field.getName(), "get" + field.getName())
                        .anyMatch(getter -> ReflectionUtils.findMethod(type, getter) != null);
    }
}
