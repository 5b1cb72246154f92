package io.distributedlock.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.concurrent.DelegatingSecurityContextRunnable;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.core.context.SecurityContextImpl;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Spring's cache subscribes to some streams itself, and a caller's cancellation does not end that subscription. */
@ExtendWith(OutputCaptureExtension.class)
@ResourceLock(Resources.GLOBAL)
class CachedStreamTests {

    private static final String WARNING = " can keep working without its lock";

    static class Prices {
        @Cacheable("all")
        @DistributedLock("a")
        public Flux<String> all(Mono<String> work) {
            return work.flux();
        }

        @CachePut("all")
        @DistributedLock("a")
        public Flux<String> refresh(Mono<String> work) {
            return work.flux();
        }

        @Cacheable(cacheNames = "one", sync = true)
        @DistributedLock("a")
        public Mono<String> once(Mono<String> work) {
            return work;
        }

        @Cacheable("one")
        @DistributedLock("a")
        public Mono<String> one(Mono<String> work) {
            return work;
        }

        @CacheEvict("all")
        @DistributedLock("a")
        public Flux<String> evict(Mono<String> work) {
            return work.flux();
        }

        @CacheEvict(cacheNames = "all", beforeInvocation = true)
        @DistributedLock("a")
        public Flux<String> evictFirst(Mono<String> work) {
            return work.flux();
        }

        @Cacheable(cacheNames = "one", sync = true)
        @DistributedLock("a")
        public CompletableFuture<String> future(Mono<String> work) {
            return work.toFuture();
        }

        @Cacheable(cacheNames = "one", sync = true)
        @DistributedLock("a")
        public String blocking() {
            return "price";
        }
    }

    @EnableCaching
    static class Inside {}

    @EnableCaching(order = 0)
    static class Outside {}

    private static ApplicationContextRunner application(Class<?> caching) {
        return Locking.application(caching, Prices.class)
                .withBean(ConcurrentMapCacheManager.class, () -> new ConcurrentMapCacheManager());
    }

    @Test
    void startupWarnsAboutTheStreamsThatWouldOutliveTheirLock(CapturedOutput log) {
        application(Inside.class).run(context -> assertThat(context).hasNotFailed());

        assertThat(log.getAll().lines().filter(line -> line.contains(WARNING)))
                .allMatch(line -> line.contains("@EnableCaching(order = 0). With method security, use order = 1000"))
                .allMatch(line -> line.contains("to a calling bean"))
                .map(line -> line.replaceAll(".*Prices\\.(\\w+).*", "$1"))
                .containsExactlyInAnyOrder("all", "refresh", "once", "evict");
    }

    @EnableMethodSecurity
    @EnableCaching(order = 1000)
    static class BehindSecurity {
        @PreAuthorize("hasRole('ADMIN')")
        @Cacheable("salaries")
        public String salaries() {
            return "secret";
        }
    }

    @Test
    void orderForMethodSecurityKeepsCachedResultsAuthorized(CapturedOutput log) {
        application(BehindSecurity.class).run(context -> {
            BehindSecurity bean = context.getBean(BehindSecurity.class);
            as("ADMIN", bean::salaries);

            assertThatExceptionOfType(AccessDeniedException.class).isThrownBy(() -> as("GUEST", bean::salaries));
            assertThat(log).doesNotContain(WARNING);
        });
    }

    private static void as(String role, Runnable work) {
        TestingAuthenticationToken user = new TestingAuthenticationToken("user", "password", "ROLE_" + role);
        DelegatingSecurityContextRunnable.create(work, new SecurityContextImpl(user))
                .run();
    }

    static Stream<BiFunction<Prices, Mono<String>, Publisher<String>>> reported() {
        return Stream.of(Prices::all, Prices::refresh, Prices::once, Prices::evict);
    }

    @ParameterizedTest
    @MethodSource("reported")
    void withTheCacheOutsideTheLockIsHeldWhileTheStreamWorks(
            BiFunction<Prices, Mono<String>, Publisher<String>> method, CapturedOutput log) {
        application(Outside.class)
                .run(context -> assertLockedAfterCancellation(
                        context.getBean(LockManager.class), work -> method.apply(context.getBean(Prices.class), work)));

        assertThat(log).doesNotContain(WARNING);
    }

    static class Uncached {
        @DistributedLock("a")
        public Flux<String> all(Mono<String> work) {
            return work.flux();
        }
    }

    static class CallingBean {
        @Cacheable("all")
        public Flux<String> all(Uncached prices, Mono<String> work) {
            return prices.all(work);
        }
    }

    @Test
    void withTheCacheOnACallingBeanTheLockIsHeldWhileTheStreamWorks(CapturedOutput log) {
        Locking.application(Inside.class, Uncached.class, CallingBean.class)
                .withBean(ConcurrentMapCacheManager.class, () -> new ConcurrentMapCacheManager())
                .run(context -> assertLockedAfterCancellation(
                        context.getBean(LockManager.class),
                        work -> context.getBean(CallingBean.class).all(context.getBean(Uncached.class), work)));

        assertThat(log).doesNotContain(WARNING);
    }

    private static void assertLockedAfterCancellation(
            LockManager locks, Function<Mono<String>, Publisher<String>> method) {
        Sinks.One<String> work = Sinks.one();
        Disposable caller = Flux.from(method.apply(work.asMono())).subscribe();
        await().until(() -> work.currentSubscriberCount() > 0);

        caller.dispose();

        await().during(Duration.ofMillis(200))
                .until(() -> !locks.held().isEmpty() || work.currentSubscriberCount() == 0);
        work.tryEmitValue("price");
        await().until(() -> locks.held().isEmpty());
    }
}
