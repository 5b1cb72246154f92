package io.distributedlock.internal.declaration;

import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.ResolvableType;
import org.springframework.http.HttpEntity;
import org.springframework.util.ClassUtils;
import org.springframework.web.reactive.function.server.EntityResponse;
import reactor.core.Fuseable;

/** Rejects a result with work inside that would start or continue after the lock's release. */
final class ResultCheck {

    private static final Logger log = LoggerFactory.getLogger(LockedMethods.class);

    private static final String FIX = "Return the Flux or future itself, or a finished value. A download can write to"
            + " the HttpServletResponse. To lock only the preparation, lock a method that does only that";

    private static final boolean HAS_WEB = isPresent("org.springframework.http.HttpEntity");
    private static final boolean HAS_WEBFLUX = isPresent("org.springframework.web.reactive.DispatcherHandler");

    private ResultCheck() {}

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, ResultCheck.class.getClassLoader());
    }

    static void checkDeclared(Method locked, Class<?> targetClass) {
        try {
            ResolvableType result = ResolvableType.forMethodReturnType(locked, targetClass);
            if (isSequence(result) || isGrpcUpload(result) || containsLaterWork(result, new HashSet<>())) {
                throw new InvalidLockException(
                        locked,
                        "its lock would be released before the work inside its result, a %s, is done".formatted(result),
                        FIX);
            }
        } catch (TypeNotPresentException | LinkageError e) {
            log.debug("Could not read the type arguments of {}", locked, e); // as of an optional dependency
        }
    }

    /** @param seen ends the search in types such as {@code T extends Comparable<T>} */
    private static boolean containsLaterWork(ResolvableType type, Set<Type> seen) {
        Stream<ResolvableType> contents =
                type.isArray() ? Stream.of(type.getComponentType()) : Stream.of(type.getGenerics());
        return type.toClass() != Class.class
                && seen.add(type.getType())
                && contents.anyMatch(content -> isSequence(content)
                        || AsynchronousTypes.contain(content.toClass())
                        || containsLaterWork(content, seen));
    }

    /** Kotlin's sequence is lazy like a {@code Stream}. */
    private static boolean isSequence(ResolvableType type) {
        return type.toClass().getName().equals("kotlin.sequences.Sequence");
    }

    /** A gRPC method with a stream of requests only returns their handler. */
    private static boolean isGrpcUpload(ResolvableType type) {
        return type.toClass().getName().equals("io.grpc.stub.StreamObserver");
    }

    /** For a declared type that hides the work, such as {@code Object} or {@code ResponseEntity<?>}. */
    @SuppressWarnings("ReferenceEquality")
    static void checkValue(Method locked, @Nullable Object value) {
        Object content = contentOf(value);
        boolean isDone = HAS_WEBFLUX && content != value && content instanceof Fuseable.ScalarCallable; // Mono.just
        if (content != null && !isDone && AsynchronousTypes.contain(content.getClass())) {
            throw new IllegalStateException(
                    "%s: it returned a %s, whose work would continue after the lock was released. %s."
                            .formatted(
                                    InvalidLockException.annotationOn(locked),
                                    content.getClass().getName(),
                                    FIX));
        }
    }

    private static @Nullable Object contentOf(@Nullable Object value) {
        if (HAS_WEB && value instanceof HttpEntity<?> response) {
            return response.getBody();
        }
        if (HAS_WEBFLUX && value instanceof EntityResponse<?> response) {
            return response.entity();
        }
        return value;
    }
}
