package io.distributedlock.alone;

import io.distributedlock.fencing.Fence;
import io.distributedlock.fencing.jdbc.JdbcFence;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.retry.RetryRegistry;
import io.github.resilience4j.spring6.fallback.FallbackDecorators;
import io.github.resilience4j.spring6.fallback.FallbackExecutor;
import io.github.resilience4j.spring6.retry.configure.ReactorRetryAspectExt;
import io.github.resilience4j.spring6.retry.configure.RetryAspect;
import io.github.resilience4j.spring6.retry.configure.RetryConfigurationProperties;
import io.github.resilience4j.spring6.spelresolver.DefaultSpelResolver;
import java.lang.annotation.Annotation;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.ReflectiveMethodInvocation;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.io.ClassPathResource;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.security.concurrent.DelegatingSecurityContextExecutor;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Puts each {@link Outer} advice outside the lock. */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration(AopAutoConfiguration.class)
@EnableAsync
@EnableCaching(order = 3)
@EnableRetry
@EnableTransactionManagement(order = 4)
public class OuterAdvice {

    /** An interceptor proceeds a second time, however the first attempt has ended. */
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Twice {}

    /** An interceptor proceeds for each subscription, or else on another thread. */
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Deferred {}

    /** An interceptor returns at once, and proceeds later on another thread, like a home-made {@code @Async}. */
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Detached {}

    @Retention(RetentionPolicy.RUNTIME)
    @Retryable(maxAttempts = 2, backoff = @Backoff(1))
    public @interface SpringRetry {}

    @Bean
    Executor usersExecutor(Application application) {
        return new DelegatingSecurityContextExecutor(application.executor);
    }

    @Bean
    RetryAspect resilience4j(BeanFactory beans) {
        var spel = new DefaultSpelResolver(new SpelExpressionParser(), new DefaultParameterNameDiscoverer(), beans);
        return new RetryAspect(
                new RetryConfigurationProperties(),
                RetryRegistry.of(
                        RetryConfig.custom().waitDuration(Duration.ofMillis(1)).build()),
                List.of(new ReactorRetryAspectExt()),
                new FallbackExecutor(spel, new FallbackDecorators(List.of())),
                spel,
                null);
    }

    @Bean
    static Advisor twice() {
        return advisor(Twice.class, 1, call -> {
            if (returnsStream(call)) {
                return asResult(call, deferred(call).onErrorComplete().thenMany(deferred(call)));
            }
            deferred(call).onErrorComplete().blockLast();
            return call.proceed();
        });
    }

    @Bean
    static Advisor deferring() {
        return advisor(Deferred.class, 2, call -> {
            if (returnsStream(call)) {
                return asResult(call, deferred(call));
            }
            Mono<Object> later =
                    deferred(call).singleOrEmpty().doFirst(Attempts::signIn).subscribeOn(Schedulers.boundedElastic());
            return call.getMethod().getReturnType() == String.class ? later.block() : later.toFuture();
        });
    }

    @Bean
    static Advisor detaching() {
        return advisor(Detached.class, 2, call -> {
            ((Attempts) call.getArguments()[0]).afterTheCall(deferred(call));
            if (returnsStream(call)) {
                return asResult(call, Flux.empty());
            }
            return call.getMethod().getReturnType() == String.class ? null : CompletableFuture.completedFuture(null);
        });
    }

    @Bean
    static Fence fence(Application application) {
        DataSource database = application.jdbc.getDataSource();
        new ResourceDatabasePopulator(new ClassPathResource("io/distributedlock/fencing/jdbc/schema-h2.sql"))
                .execute(database);
        return JdbcFence.builder(database).build();
    }

    private static Advisor advisor(Class<? extends Annotation> annotation, int order, MethodInterceptor advice) {
        var advisor = new DefaultPointcutAdvisor(AnnotationMatchingPointcut.forMethodAnnotation(annotation), advice);
        advisor.setOrder(order);
        return advisor;
    }

    private static boolean returnsStream(MethodInvocation call) {
        return Kind.valueOf(call.getMethod().getName().toUpperCase(Locale.ROOT)).isStream();
    }

    private static Flux<Object> deferred(MethodInvocation call) {
        return Flux.defer(() -> Attempts.streamOf(((ReflectiveMethodInvocation) call)::proceed));
    }

    private static Object asResult(MethodInvocation call, Flux<Object> stream) {
        return KotlinDetector.isSuspendingFunction(call.getMethod())
                ? stream.singleOrEmpty()
                : ReactiveAdapterRegistry.getSharedInstance()
                        .getAdapter(call.getMethod().getReturnType())
                        .fromPublisher(stream.takeLast(1));
    }
}
