package io.distributedlock.internal.name;

import java.util.stream.Stream;
import org.springframework.core.NativeDetector;
import org.springframework.expression.EvaluationException;

/**
 * Keeps a native image from computing another lock name than a JVM. In an image, a class that is not registered for
 * reflection seems to have no members, so its content would be dropped without an error.
 */
final class NativeReflection {

    /** Not an {@link IllegalArgumentException}, after which {@link Digest} would try another encoding. */
    static final class UnregisteredClassException extends IllegalStateException {

        private static final long serialVersionUID = 1L;

        private UnregisteredClassException(Class<?> type) {
            super(("A lock name cannot use a %s, because this native image has not registered that class for"
                            + " reflection. Add @RegisterReflectionForBinding(%s.class) to a configuration class"
                            + " that has no @RegisterReflection, which would override it")
                    .formatted(type.getName(), type.getSimpleName()));
        }
    }

    private NativeReflection() {}

    /** Throws if the members of a class or of one of its superclasses are hidden. Does nothing on a JVM. */
    static void requireRegistered(Class<?> type) {
        if (!NativeDetector.inNativeImage()) {
            return;
        }
        for (Class<?> each = type; each != null && !KeyText.isPlatformType(each); each = each.getSuperclass()) {
            if (!each.isArray() && !isRegistered(each)) {
                throw new UnregisteredClassException(each);
            }
        }
    }

    /** Every class has a constructor. Spring 6 can register that of a record without the fields that it sets. */
    private static boolean isRegistered(Class<?> type) {
        return Stream.of(type.getDeclaredConstructors())
                .anyMatch(each -> !type.isRecord() || each.getParameterCount() <= type.getDeclaredFields().length);
    }

    /** SpEL reports a hidden member like a misspelled one. */
    static String adviceFor(RuntimeException failure) {
        return NativeDetector.inNativeImage() && failure instanceof EvaluationException
                ? ". In a native image, a class whose method an expression calls needs @RegisterReflection(classes = …,"
                        + " memberCategories = INVOKE_PUBLIC_METHODS) on a configuration class"
                        + " that has no @RegisterReflectionForBinding"
                : "";
    }
}
