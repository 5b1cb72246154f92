package io.distributedlock.alone;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.reactivestreams.Publisher;
import org.springframework.core.annotation.Order;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The application's own aspects: one outside the lock, and one inside. */
public final class Aspects {

    static final ThreadLocal<String> OUTER_TENANT = new ThreadLocal<>();
    static final ThreadLocal<String> INNER_TENANT = new ThreadLocal<>();

    /** Both aspects set a thread-local around the call. */
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Tenant {}

    @Retention(RetentionPolicy.RUNTIME)
    public @interface RepeatOutside {}

    @Retention(RetentionPolicy.RUNTIME)
    @interface RepeatInside {}

    private Aspects() {}

    @Aspect
    @Order(0)
    static class Outside {

        @Around("@annotation(io.distributedlock.alone.Aspects.Tenant)")
        public Object tenant(ProceedingJoinPoint call) throws Throwable {
            return withTenant(call, OUTER_TENANT, "outer");
        }

        @Around("@annotation(io.distributedlock.alone.Aspects.RepeatOutside)")
        public Object repeat(ProceedingJoinPoint call) throws Throwable {
            return twice(call);
        }
    }

    @Aspect
    static class Inside {

        @Around("@annotation(io.distributedlock.alone.Aspects.Tenant)")
        public Object tenant(ProceedingJoinPoint call) throws Throwable {
            return withTenant(call, INNER_TENANT, "inner");
        }

        @Around("@annotation(io.distributedlock.alone.Aspects.RepeatInside)")
        public Object repeat(ProceedingJoinPoint call) throws Throwable {
            return twice(call);
        }
    }

    private static Object withTenant(ProceedingJoinPoint call, ThreadLocal<String> tenant, String aspect)
            throws Throwable {
        Work work = call.getTarget() instanceof JobBean jobs
                ? jobs.work(call.getSignature().getName())
                : (Work) call.getArgs()[0];
        tenant.set("acme");
        try {
            return call.proceed();
        } catch (Throwable thrown) {
            work.trace.add(aspect + "AspectCaught", work.describe(thrown));
            throw thrown;
        } finally {
            tenant.remove();
        }
    }

    /** As for two tenants, one after the other. */
    private static Object twice(ProceedingJoinPoint call) throws Throwable {
        Object first = call.proceed();
        // Whether a dropped future outlives the lock would be a race. HandedOverTests covers that case.
        if (first instanceof CompletableFuture<?> future
                && Stream.of(call.getArgs()).anyMatch(Attempts.class::isInstance)) {
            CompletableFuture<?> second = (CompletableFuture<?>) call.proceed();
            return future.handle((_, _) -> second).thenCompose(last -> last);
        }
        if (first instanceof Mono<?> mono) {
            return mono.then((Mono<?>) call.proceed());
        }
        return first instanceof Flux<?> flux ? flux.thenMany((Publisher<?>) call.proceed()) : call.proceed();
    }
}
