package io.distributedlock.internal.name;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The kinds of controller argument whose fields are not their content. Types are named, because their libraries are
 * optional.
 */
enum WebArgument {

    /** What the framework supplies, rather than what the client has submitted. */
    CONTEXT(
            "jakarta.servlet.ServletRequest",
            "jakarta.servlet.ServletResponse",
            "jakarta.servlet.http.HttpSession",
            "java.io.OutputStream",
            "java.io.Writer",
            "org.springframework.http.server.ServerHttpRequest",
            "org.springframework.http.server.ServerHttpResponse",
            "org.springframework.http.server.reactive.ServerHttpRequest",
            "org.springframework.http.server.reactive.ServerHttpResponse",
            "org.springframework.security.web.csrf.CsrfToken",
            "org.springframework.ui.Model",
            "org.springframework.ui.ModelMap",
            "org.springframework.validation.Errors",
            "org.springframework.web.bind.support.SessionStatus",
            "org.springframework.web.context.request.WebRequest",
            "org.springframework.web.server.ServerWebExchange",
            "org.springframework.web.server.WebSession",
            "org.springframework.web.servlet.ModelAndView",
            "org.springframework.web.util.UriBuilder"),
    /** Comes after {@link #CONTEXT}, because any request of an upload has this type, whatever its parameter's. */
    MULTIPART("org.springframework.web.multipart.MultipartRequest"),
    USER(
            "java.security.Principal",
            "org.springframework.security.core.AuthenticatedPrincipal",
            "org.springframework.security.core.userdetails.UserDetails"),
    UPLOAD("org.springframework.web.multipart.MultipartFile", "jakarta.servlet.http.Part"),
    JSON("tools.jackson.databind.JsonNode", "com.fasterxml.jackson.databind.JsonNode"),
    TEXT("java.net.URI", "java.net.URL", "java.nio.charset.Charset"),
    TIME_ZONE("java.util.TimeZone");

    @SuppressWarnings("ImmutableEnumChecker") // the list is immutable
    private final List<String> types;

    WebArgument(String... types) {
        this.types = List.of(types);
    }

    /** Registers the getters that {@link #read} calls. */
    static void registerHints(ReflectionHints hints, @Nullable ClassLoader loader) {
        Stream.concat(
                        Stream.of("jakarta.servlet.ServletRequest"),
                        Stream.of(MULTIPART, USER, UPLOAD, JSON).flatMap(kind -> kind.types.stream()))
                .forEach(type -> hints.registerTypeIfPresent(loader, type, MemberCategory.INVOKE_PUBLIC_METHODS));
    }

    /** Returns {@code null} for an ordinary value. */
    static @Nullable WebArgument of(Class<?> type) {
        List<String> names = withSupertypes(type).map(Class::getName).toList();
        return Stream.of(values())
                .filter(kind -> kind.types.stream().anyMatch(names::contains))
                .findFirst()
                .orElse(null);
    }

    /**
     * Whether an object of a web library is known to have no {@code equals()}, or a field without one. A native image
     * cannot find that out, because those classes are not registered for reflection.
     */
    static boolean isNeverAValue(Object value) {
        WebArgument kind = of(value.getClass());
        return (kind == CONTEXT && !isA(value.getClass(), "org.springframework.validation.SimpleErrors"))
                || (kind == UPLOAD && value.getClass().getName().matches("org\\.(springframework|apache|eclipse)\\..*"))
                || (kind == JSON
                        && Stream.of("isObject", "isArray").anyMatch(is -> Boolean.TRUE.equals(JSON.read(value, is))));
    }

    boolean includes(Class<?> type) {
        return types.stream().anyMatch(name -> isA(type, name));
    }

    static boolean isA(Class<?> type, String supertype) {
        return withSupertypes(type).map(Class::getName).anyMatch(supertype::equals);
    }

    static Stream<Class<?>> withSupertypes(Class<?> type) {
        Stream<Class<?>> direct =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(Stream.of(type), direct.flatMap(WebArgument::withSupertypes));
    }

    /** Calls the one of the getters that the value's public type of this kind declares. */
    @Nullable
    Object read(Object value, String... getters) {
        Method getter = withSupertypes(value.getClass())
                .filter(type -> types.contains(type.getName()))
                .flatMap(type ->
                        Stream.of(getters).map(name -> ClassUtils.getMethodIfAvailable(type, name, new Class<?>[0])))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
        return ReflectionUtils.invokeMethod(getter, value);
    }
}
