package io.distributedlock.alone;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Compiles the locked beans, because annotations cannot be combined at run time. */
final class Beans {

    private static final String RETRYABLE = Application.HAS_RESILIENCE
            ? "org.springframework.resilience.annotation.Retryable(maxRetries = 1, delay = 1)"
            : "org.springframework.retry.annotation.Retryable(maxAttempts = 2, backoff = @org.springframework.retry.annotation.Backoff(1))";

    private static final String IMPORTS = """
            package io.distributedlock.alone;
            import io.distributedlock.LockMode;
            import io.distributedlock.annotation.*;
            import java.util.Optional;
            import java.util.concurrent.CompletableFuture;
            import org.springframework.cache.annotation.*;
            import org.springframework.context.event.EventListener;
            import org.springframework.scheduling.annotation.*;
            import org.springframework.security.access.prepost.*;
            import org.springframework.transaction.annotation.*;
            import org.springframework.transaction.event.TransactionalEventListener;
            import org.springframework.validation.annotation.Validated;
            import reactor.core.publisher.*;
            """;

    /** For each declaration, a class with a method of each {@link Kind}. */
    final Map<Declared, Class<?>> called = new LinkedHashMap<>();

    /** A class with a method for each {@link Job} and declaration. */
    final Class<?> jobs;

    Beans(Path directory) throws IOException, IllegalAccessException {
        StringBuilder source = new StringBuilder(IMPORTS);
        for (Declared declared : Declared.values()) {
            source.append("%s class With%s {%n".formatted(declared == Declared.VALID ? "@Validated" : "", declared));
            Stream.of(Kind.values())
                    .filter(kind -> !kind.isKotlin())
                    .forEach(kind -> source.append(method(kind, declared)));
            source.append("}\n");
        }
        source.append("class AllJobs extends JobBean {\n");
        Stream.of(Job.values())
                .filter(job -> !job.kind.isKotlin())
                .forEach(job -> job.declarations().forEach(declared -> source.append(method(job, declared))));
        compile(directory, source + "}");
        for (Declared declared : Declared.values()) {
            called.put(declared, define(directory, "With" + declared));
        }
        jobs = define(directory, "AllJobs");
    }

    /** Returns, for each advice, a class with a method of each of the kinds. */
    static Map<Outer, Class<?>> withOuterAdvice(Path directory, List<Kind> kinds)
            throws IOException, IllegalAccessException {
        return forEachAdvice(
                directory,
                "Behind",
                outer -> kinds.stream()
                        .map(kind -> "%s %s @Attempts.Locked public %s %s(Attempts work) { return work.%s(); }%n"
                                .formatted(
                                        kind == Kind.ASYNC ? "@Async(\"usersExecutor\")" : "",
                                        annotations(kind, outer.annotations),
                                        kind.returnType,
                                        kind.methodName(),
                                        kind.body))
                        .collect(Collectors.joining()));
    }

    /** Returns, for each advice, a class with a blocking method that has {@code guarantee = CORRECTNESS}. */
    static Map<Outer, Class<?>> fenced(Path directory) throws IOException, IllegalAccessException {
        return forEachAdvice(
                directory,
                "Fenced",
                outer -> "%s %s @Attempts.Fenced public String blocking(Attempts work) { return work.fenced(); }"
                        .formatted(
                                outer.annotations.contains("@Transactional") ? "" : "@Transactional(\"jdbc\")",
                                annotations(Kind.BLOCKING, outer.annotations)));
    }

    private static Map<Outer, Class<?>> forEachAdvice(Path directory, String prefix, Function<Outer, String> methods)
            throws IOException, IllegalAccessException {
        StringBuilder source = new StringBuilder(IMPORTS);
        Outer.available()
                .forEach(outer -> source.append("class %s%s { %s }%n".formatted(prefix, outer, methods.apply(outer))));
        compile(directory, source.toString());
        Map<Outer, Class<?>> classes = new LinkedHashMap<>();
        for (Outer outer : Outer.available()) {
            classes.put(outer, define(directory, prefix + outer));
        }
        return classes;
    }

    private static void compile(Path directory, String source) throws IOException {
        Path file = Files.writeString(directory.resolve("Generated.java"), source);
        String[] arguments = {"-proc:none", "-parameters", "-d", directory.toString(), file.toString()};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .as("the compiler's exit code")
                .isZero();
    }

    private static Class<?> define(Path directory, String name) throws IOException, IllegalAccessException {
        return MethodHandles.lookup()
                .defineClass(Files.readAllBytes(directory.resolve("io/distributedlock/alone/" + name + ".class")));
    }

    private static String method(Kind kind, Declared declared) {
        String condition = "(condition = \"#work.isFor('%s', '%s')\")".formatted(kind, declared);
        String trigger = switch (kind) {
            case ASYNC -> "@Async(\"taskExecutor\")";
            case LISTENER -> "@EventListener" + condition;
            case TRANSACTION_LISTENER -> "@TransactionalEventListener" + condition;
            default -> "";
        };
        return "%s @DistributedLock(name = \"#{#work.lock()}\"%s) %s public %s %s(%s Work work) { %s work.%s(); }%n"
                .formatted(
                        trigger,
                        declared.attributes,
                        annotations(kind, declared.annotations),
                        kind.returnType,
                        kind.methodName(),
                        declared == Declared.VALID ? "@jakarta.validation.Valid" : "",
                        kind.isListener() ? "" : "return",
                        kind.body);
    }

    private static String method(Job job, Declared declared) {
        String name = job.nameWith(declared);
        return """
                @Scheduled(%s) @ScheduledLock(name = "%s", minHoldTime = "%s", takeOver = %s)
                %s public %s %s() { %s work("%s").%s(); }
                """.formatted(
                        job.isCron() ? "cron = NIGHTLY" : "fixedDelayString = \"1d\"",
                        name,
                        job == Job.HELD ? "12h" : "0s",
                        job.takesOver(),
                        annotations(job.kind, declared.annotations),
                        job.kind.isStream() ? job.kind.returnType : "void",
                        name,
                        job.kind.isStream() ? "return" : "",
                        name,
                        job.kind.body);
    }

    private static String annotations(Kind kind, String declared) {
        String manager = kind.isStream() ? "\"r2dbc\"" : "\"jdbc\"";
        String propagation = kind == Kind.TRANSACTION_LISTENER ? ", propagation = Propagation.REQUIRES_NEW" : "";
        return declared.replace("(TM", "(value = TM")
                .replace("TM", manager + propagation)
                .replace("RETRYABLE", RETRYABLE)
                // The only cache annotation that a Flux may have inside its lock.
                .replace("@Cacheable(", kind == Kind.FLUX ? "@CacheEvict(beforeInvocation = true, " : "@Cacheable(");
    }
}
