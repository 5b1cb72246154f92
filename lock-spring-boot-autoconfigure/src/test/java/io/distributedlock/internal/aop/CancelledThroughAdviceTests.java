package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnLoss;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.aspectj.lang.annotation.Before;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/** Advice inside the lock returns a future of its own. A caller's cancellation stops there, but a loss does not. */
class CancelledThroughAdviceTests {

    @EnableCaching
    static class Caching {

        @Bean
        CacheManager caches() {
            return new ConcurrentMapCacheManager();
        }
    }

    static class Prices {

        @Cacheable("prices")
        @DistributedLock("prices")
        public CompletableFuture<String> load(Supplier<CompletableFuture<String>> work) {
            return work.get();
        }

        @Cacheable(cacheNames = "prices", sync = true)
        @DistributedLock("prices")
        public CompletableFuture<String> loadOnce(Supplier<CompletableFuture<String>> work) {
            return work.get();
        }

        @CacheEvict("prices")
        @DistributedLock(name = "prices", onLoss = OnLoss.INTERRUPT)
        public CompletableFuture<String> update(Supplier<CompletableFuture<String>> work) {
            return work.get();
        }
    }

    private final CompletableFuture<String> work = new CompletableFuture<>();

    interface CachedMethod {
        CompletableFuture<String> call(Prices prices, Supplier<CompletableFuture<String>> work);
    }

    static List<CachedMethod> cachedMethods() {
        return List.of(Prices::load, Prices::loadOnce, Prices::update);
    }

    /** Without the library, both steps of such a payment run. */
    @ParameterizedTest
    @MethodSource("cachedMethods")
    void laterStagesRunUnderTheLockAfterACancellation(CachedMethod method) {
        Locking.application(Caching.class, Prices.class).run(context -> {
            LockManager locks = context.getBean(LockManager.class);
            Prices prices = context.getBean(Prices.class);
            CompletableFuture<Boolean> isRecordedUnderTheLock = new CompletableFuture<>();
            Supplier<CompletableFuture<String>> pay = () -> work.thenApply(charge -> {
                isRecordedUnderTheLock.complete(!locks.held().isEmpty());
                return charge;
            });
            CompletableFuture<String> call = method.call(prices, pay);
            await().until(() -> work.getNumberOfDependents() > 0);

            call.cancel(true);

            AbstractFallbackTests.assertStaysHeld(locks);
            work.complete("charged");
            assertThat(isRecordedUnderTheLock).isCompletedWithValue(true);
            await().until(() -> Locking.isFree("prices", locks));
        });
    }

    /** Without an order, it runs inside the lock. */
    @Aspect
    static class Retries {

        final CompletableFuture<Void> hasEnded = new CompletableFuture<>();

        @Around("execution(* *..CancelledThroughAdviceTests.Prices.*(..))")
        public Object retryOnce(ProceedingJoinPoint call) {
            // Like Resilience4j, it retries on another thread, even if its own future is already cancelled.
            return attempt(call)
                    .exceptionallyComposeAsync(_ -> attempt(call), new SimpleAsyncTaskExecutor())
                    .whenComplete((_, _) -> hasEnded.complete(null))
                    .copy();
        }

        static CompletableFuture<Object> attempt(ProceedingJoinPoint call) {
            try {
                return ((CompletableFuture<?>) call.proceed()).thenApply(value -> value);
            } catch (Throwable e) {
                return CompletableFuture.failedFuture(e);
            }
        }
    }

    @Test
    void retryInsideTheLockDoesNotStartAnInterruptedMethodAgain() {
        AtomicInteger starts = new AtomicInteger();
        Locking.application(Retries.class, Prices.class).run(context -> {
            var _ = context.getBean(Prices.class).update(() -> {
                starts.incrementAndGet();
                return work;
            });
            await().until(() -> work.getNumberOfDependents() > 0);

            Locking.lose("prices", context.getBean(LockManager.class));

            await().until(context.getBean(Retries.class).hasEnded::isDone);
            assertThat(starts).hasValue(1);
        });
    }

    static class Stages {

        @DistributedLock(name = "stages", onLoss = OnLoss.INTERRUPT)
        public CompletionStage<String> load(CompletionStage<String> work) {
            return work;
        }

        @DistributedLock(name = "stage:#{#id}", onLoss = OnLoss.INTERRUPT)
        public CompletableFuture<String> loadOne(int id, List<CompletableFuture<String>> work) {
            return work.get(id);
        }
    }

    /** Returns the method's own stage. */
    @Aspect
    static class Logs {

        @Around("execution(* *..CancelledThroughAdviceTests.Stages.*(..))")
        public Object log(ProceedingJoinPoint call) throws Throwable {
            return call.proceed();
        }
    }

    private void assertLossCancels(ApplicationContext context, CompletionStage<String> stage) {
        context.getBean(Stages.class).load(stage);
        await().until(() -> work.getNumberOfDependents() > 0);

        Locking.lose("stages", context.getBean(LockManager.class));

        await().untilAsserted(() -> assertThat(work).isCancelled());
        await().until(() -> context.getBean(LockManager.class).held().isEmpty());
    }

    /** Redisson's {@code RFuture} is such a stage. */
    @Test
    @SuppressWarnings("unchecked")
    void lossCancelsAStageThatIsNoCompletableFuture() {
        CompletionStage<String> stage = (CompletionStage<String>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CompletionStage.class, Future.class},
                (_, method, arguments) -> method.invoke(work, arguments));
        Locking.application(Logs.class, Stages.class).run(context -> assertLossCancels(context, stage));
    }

    @Test
    void lossCancelsThroughAFrozenProxy() {
        BeanFactoryPostProcessor freeze = beans -> beans.getBeanDefinition(AopConfigUtils.AUTO_PROXY_CREATOR_BEAN_NAME)
                .getPropertyValues()
                .add("frozen", true);
        Locking.application(Logs.class, Stages.class)
                .withBean("freeze", BeanFactoryPostProcessor.class, () -> freeze)
                .run(context -> assertLossCancels(context, work));
    }

    @Aspect
    @Order(1000)
    static class FanOut {

        final List<CompletableFuture<?>> attempts = new ArrayList<>();

        @Around("execution(* *..CancelledThroughAdviceTests.Stages.loadOne(..))")
        public Object loadBoth(ProceedingJoinPoint call) throws Throwable {
            for (int id = 0; id < 2; id++) {
                attempts.add((CompletableFuture<?>) call.proceed(new Object[] {id, call.getArgs()[1]}));
            }
            return attempts.get(0);
        }
    }

    /** Keeps each attempt inside its lock until the other one is there too. */
    @Aspect
    static class Together {

        private final CyclicBarrier both = new CyclicBarrier(2);

        @Before("execution(* *..CancelledThroughAdviceTests.Stages.loadOne(..))")
        public void awaitTheOther() throws Exception {
            both.await(1, TimeUnit.MINUTES);
        }
    }

    @Test
    void lossCancelsConcurrentAttempts() {
        List<CompletableFuture<String>> both = List.of(work, new CompletableFuture<>());
        Locking.application(FanOut.class, Together.class, Stages.class).run(context -> {
            var _ = context.getBean(Stages.class).loadOne(0, both);
            await().until(() -> both.stream().allMatch(each -> each.getNumberOfDependents() > 0));

            List.of("stage:0", "stage:1").forEach(name -> Locking.lose(name, context.getBean(LockManager.class)));

            await().untilAsserted(() -> assertThat(both).allMatch(Future::isCancelled));
        });
    }

    @Aspect
    static class Replaces {

        final CompletableFuture<String> fallback = new CompletableFuture<>();

        @Around("execution(* *..CancelledThroughAdviceTests.Prices.*(..))")
        public Object skipTheMethod() {
            return fallback;
        }
    }

    @Test
    void lossInterruptsAFallbackThatIsAlreadyRunning() {
        Locking.application(Replaces.class, Prices.class).run(context -> {
            CompletableFuture<String> fallback = context.getBean(Replaces.class).fallback;
            var _ = context.getBean(Prices.class).update(() -> work);
            await().until(() -> fallback.getNumberOfDependents() > 0);

            Locking.lose("prices", context.getBean(LockManager.class));

            await().untilAsserted(() -> assertThat(fallback).isCancelled());
        });
    }

    @Test
    void lossInterrupts() {
        Locking.application(Caching.class, Prices.class).run(context -> {
            LockManager locks = context.getBean(LockManager.class);
            CompletableFuture<String> call = context.getBean(Prices.class).update(() -> work);
            await().until(() -> work.getNumberOfDependents() > 0);

            Locking.lose("prices", locks);

            await().until(() -> call.isDone() && locks.held().isEmpty());
            await().untilAsserted(() -> assertThat(work).isCancelled());
        });
    }
}
