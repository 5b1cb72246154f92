package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockException;
import io.distributedlock.LockListener;
import io.distributedlock.LockManager;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.retry.RetryRegistry;
import io.github.resilience4j.retry.annotation.Retry;
import io.github.resilience4j.spring6.circuitbreaker.configure.CircuitBreakerAspect;
import io.github.resilience4j.spring6.circuitbreaker.configure.CircuitBreakerConfigurationProperties;
import io.github.resilience4j.spring6.fallback.FallbackDecorators;
import io.github.resilience4j.spring6.fallback.FallbackExecutor;
import io.github.resilience4j.spring6.retry.configure.RetryAspect;
import io.github.resilience4j.spring6.retry.configure.RetryConfigurationProperties;
import io.github.resilience4j.spring6.spelresolver.DefaultSpelResolver;
import io.github.resilience4j.spring6.timelimiter.configure.TimeLimiterAspect;
import io.github.resilience4j.spring6.timelimiter.configure.TimeLimiterConfigurationProperties;
import io.github.resilience4j.timelimiter.TimeLimiterConfig;
import io.github.resilience4j.timelimiter.TimeLimiterRegistry;
import io.github.resilience4j.timelimiter.annotation.TimeLimiter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.DefaultBeanFactoryPointcutAdvisor;
import org.springframework.aop.support.NameMatchMethodPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.retry.interceptor.RetryOperationsInterceptor;

/** Spring Retry and Resilience4j order their advice inside the lock, but it must still run outside the lock. */
@Tag("integrations")
class RetryPostProcessorTests {

    static class Mails {

        @Autowired
        LockManager locks;

        private final List<Long> tokens = new CopyOnWriteArrayList<>();

        public List<Long> tokens() {
            return tokens;
        }

        private void failTwice() {
            tokens.add(locks.current("mail").orElseThrow().fencingToken());
            if (tokens.size() < 3) {
                throw new IllegalStateException("the mail server is unavailable");
            }
        }

        @DistributedLock("mail")
        @Retryable(maxAttempts = 3, backoff = @Backoff(delay = 1))
        public void sendWithSpringRetry() {
            failTwice();
        }

        @DistributedLock("mail")
        public void sendWithAdvisor() {
            failTwice();
        }

        @DistributedLock("mail")
        @Retry(name = "mail")
        public void sendWithResilience4j() {
            failTwice();
        }

        @DistributedLock("mail")
        @CircuitBreaker(name = "mail")
        public void sendWithCircuitBreaker() {
            tokens.add(1L);
        }
    }

    static class SlowMails {

        private final CompletableFuture<String> reply = new CompletableFuture<>();

        public CompletableFuture<String> reply() {
            return reply;
        }

        @DistributedLock("mail")
        @CircuitBreaker(name = "slow")
        @TimeLimiter(name = "mail")
        public CompletableFuture<String> send() {
            return reply;
        }
    }

    /** Releases the other holder's lock after the first failed acquisition. */
    static class Contention implements LockListener {

        private volatile @Nullable Lease other;

        void begin(LockManager locks) {
            other = Locking.anotherHolderOf("mail", locks);
        }

        @Override
        public void notAcquired(LockRequest request, Duration waited, LockException cause) {
            Lease held = other;
            if (held != null) {
                held.close();
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableRetry
    static class Resilience {

        @Bean
        FallbackExecutor fallbacks(BeanFactory beans) {
            return new FallbackExecutor(spel(beans), new FallbackDecorators(List.of()));
        }

        private static DefaultSpelResolver spel(BeanFactory beans) {
            return new DefaultSpelResolver(new SpelExpressionParser(), new DefaultParameterNameDiscoverer(), beans);
        }

        @Bean
        RetryAspect retryAspect(FallbackExecutor fallbacks, BeanFactory beans) {
            RetryConfig soon =
                    RetryConfig.custom().waitDuration(Duration.ofMillis(1)).build();
            return new RetryAspect(
                    new RetryConfigurationProperties(),
                    RetryRegistry.of(soon),
                    List.of(),
                    fallbacks,
                    spel(beans),
                    null);
        }

        @Bean
        TimeLimiterAspect timeLimiterAspect(FallbackExecutor fallbacks, BeanFactory beans) {
            TimeLimiterConfig brief = TimeLimiterConfig.custom()
                    .timeoutDuration(Duration.ofMillis(200))
                    .build();
            return new TimeLimiterAspect(
                    TimeLimiterRegistry.of(brief),
                    new TimeLimiterConfigurationProperties(),
                    List.of(),
                    fallbacks,
                    spel(beans),
                    null);
        }

        @Bean
        CircuitBreakerRegistry circuitBreakers() {
            return CircuitBreakerRegistry.ofDefaults();
        }

        @Bean
        CircuitBreakerAspect circuitBreakerAspect(
                CircuitBreakerRegistry breakers, FallbackExecutor fallbacks, BeanFactory beans) {
            return new CircuitBreakerAspect(
                    new CircuitBreakerConfigurationProperties(), breakers, List.of(), fallbacks, spel(beans));
        }
    }

    private static Consumer<Mails> sender(String library) {
        return library.equals("Spring Retry") ? Mails::sendWithSpringRetry : Mails::sendWithResilience4j;
    }

    private static void run(BiConsumer<Mails, BeanFactory> test, String... properties) {
        Locking.application(Mails.class, SlowMails.class, Contention.class, Resilience.class)
                .withPropertyValues(properties)
                .run(context -> test.accept(context.getBean(Mails.class), context));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Spring Retry", "Resilience4j"})
    void eachAttemptTakesTheLockAnew(String library) {
        run((mails, _) -> {
            sender(library).accept(mails);
            assertThat(mails.tokens()).hasSize(3).doesNotHaveDuplicates();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"Spring Retry", "Resilience4j"})
    void callThatDidNotGetTheLockIsRetried(String library) {
        run((mails, beans) -> {
            beans.getBean(Contention.class).begin(beans.getBean(LockManager.class));
            assertThatThrownBy(() -> sender(library).accept(mails))
                    .hasMessageContaining("the mail server is unavailable");
            assertThat(mails.tokens()).hasSize(2);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"Spring Retry", "Resilience4j"})
    void configuredAdvisorOrderTakesPrecedence(String library) {
        run(
                (mails, _) -> {
                    sender(library).accept(mails);
                    assertThat(mails.tokens())
                            .hasSize(3)
                            .containsOnly(mails.tokens().get(0));
                },
                "lock.advisor-order=7");
    }

    /** The work continues after its caller has timed out. */
    @Test
    void timeLimitDoesNotReleaseTheLock() {
        run((_, beans) -> {
            SlowMails mails = beans.getBean(SlowMails.class);
            LockManager locks = beans.getBean(LockManager.class);
            assertThatThrownBy(() -> mails.send().join()).hasCauseInstanceOf(TimeoutException.class);
            assertThat(Locking.isFree("mail", locks)).isFalse();
            mails.reply().complete("sent");
            await().until(() -> Locking.isFree("mail", locks));
        });
    }

    @Test
    void lockThatIsTakenDoesNotOpenACircuitBreaker() {
        run((mails, beans) -> {
            try (Lease other = Locking.anotherHolderOf("mail", beans.getBean(LockManager.class))) {
                assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(mails::sendWithCircuitBreaker);
                assertThat(other.isHeld()).isTrue();
            }
            mails.sendWithCircuitBreaker();
            assertThat(beans.getBean(CircuitBreakerRegistry.class)
                            .circuitBreaker("mail")
                            .getMetrics())
                    .satisfies(calls -> {
                        assertThat(calls.getNumberOfFailedCalls()).isZero();
                        assertThat(calls.getNumberOfSuccessfulCalls()).isEqualTo(1);
                    });
        });
    }

    @Test
    void circuitBreakerStillCountsATimeout() {
        run((_, beans) -> {
            SlowMails slow = beans.getBean(SlowMails.class);

            assertThat(slow.send()).failsWithin(Duration.ofSeconds(30));

            assertThat(beans.getBean(CircuitBreakerRegistry.class)
                            .circuitBreaker("slow")
                            .getMetrics()
                            .getNumberOfFailedCalls())
                    .isOne();
            slow.reply().complete("sent");
        });
    }

    /** As {@code <aop:advisor advice-ref="retry">} declares it. */
    @Test
    void retryAdviceThatIsReferencedByNameTakesTheLockAnew() {
        DefaultBeanFactoryPointcutAdvisor advisor = new DefaultBeanFactoryPointcutAdvisor();
        advisor.setAdviceBeanName("retry");
        advisor.setPointcut(new NameMatchMethodPointcut().addMethodName("sendWithAdvisor"));
        Locking.application(Mails.class)
                .withBean("retry", RetryOperationsInterceptor.class)
                .withBean(Advisor.class, () -> advisor)
                .run(context -> {
                    Mails mails = context.getBean(Mails.class);

                    mails.sendWithAdvisor();

                    assertThat(mails.tokens()).hasSize(3).doesNotHaveDuplicates();
                });
    }
}
