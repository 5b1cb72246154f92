package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnContention;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.interceptor.AsyncUncaughtExceptionHandler;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.SyncTaskExecutor;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncConfigurer;
import org.springframework.scheduling.annotation.EnableAsync;

/** Nobody handles the timeout of an {@code @Async void} method, so its locks wait one lease time longer. */
@Tag("timing")
class AsyncVoidWaitTests {

    private static final Duration WAIT = Duration.ofMillis(600);
    private static final LockRequest ORDER = LockRequest.of("order");

    @EnableAsync
    @Configuration(proxyBeanMethods = false)
    static class Threads implements AsyncConfigurer {

        final CompletableFuture<String> outcome = new CompletableFuture<>();

        @Override
        public Executor getAsyncExecutor() {
            return new SimpleAsyncTaskExecutor();
        }

        @Bean
        Executor callers() {
            return new SyncTaskExecutor();
        }

        @Override
        public AsyncUncaughtExceptionHandler getAsyncUncaughtExceptionHandler() {
            return (failure, _, _) -> outcome.completeExceptionally(failure);
        }
    }

    static class Orders {

        @Async
        @DistributedLock("order")
        public void onEvent(Runnable work) {
            work.run();
        }

        @Async
        @DistributedLock("order")
        public CompletableFuture<?> withResult(Runnable work) {
            work.run();
            return CompletableFuture.completedFuture(null);
        }

        @Async
        public void later(Runnable work) {
            work.run();
        }

        @Async
        public CompletableFuture<?> laterWithResult(Runnable work) {
            work.run();
            return CompletableFuture.completedFuture(null);
        }

        @Async("callers")
        public void onCallersThread(Runnable work) {
            work.run();
        }

        @DistributedLock("order")
        public String book(Runnable work) {
            work.run();
            return "";
        }

        @DistributedLock(name = "order", waitTime = "600ms")
        public void bookInTime(Runnable work) {
            work.run();
        }

        @DistributedLock(name = "order", onContention = OnContention.FALLBACK, fallback = "giveUp")
        public void bookOrGiveUp(Runnable work) {
            work.run();
        }

        void giveUp(Runnable work, LockNotAcquiredException cause) {
            throw cause;
        }
    }

    record Shop(ApplicationContext context, Orders orders, LockManager locks, CompletableFuture<String> outcome) {

        void work() {
            outcome.complete("ran");
        }

        void failsWith(CompletableFuture<?> result) {
            result.whenComplete((_, failure) -> outcome.completeExceptionally(failure));
        }
    }

    private static Named<Consumer<Shop>> call(String name, Consumer<Shop> call) {
        return Named.of(name, call);
    }

    static Stream<Named<Consumer<Shop>>> unattended() {
        return Stream.of(
                call("own lock", shop -> shop.orders.onEvent(shop::work)),
                call("callee", shop -> shop.orders.later(() -> shop.orders.book(shop::work))),
                call("code", shop -> shop.orders.later(() -> shop.locks.withLock(ORDER, shop::work))),
                call(
                        "group",
                        shop -> shop.orders.later(() -> {
                            shop.locks
                                    .acquireAll(List.of(LockRequest.of("a"), ORDER, LockRequest.of("z")))
                                    .close();
                            shop.work();
                        })));
    }

    static Stream<Named<Consumer<Shop>>> attended() {
        return Stream.of(
                call("future", shop -> shop.failsWith(shop.orders.withResult(shop::work))),
                call(
                        "callee of a future",
                        shop -> shop.failsWith(shop.orders.laterWithResult(() -> shop.orders.bookInTime(shop::work)))),
                call(
                        "code in a future",
                        shop -> shop.failsWith(
                                shop.orders.laterWithResult(() -> shop.locks.withLock(ORDER, shop::work)))),
                call("caller's thread", shop -> shop.orders.onCallersThread(() -> shop.orders.book(shop::work))),
                call("waitTime", shop -> shop.orders.later(() -> shop.orders.bookInTime(shop::work))),
                call("onContention", shop -> shop.orders.later(() -> shop.orders.bookOrGiveUp(shop::work))));
    }

    private static void behindAHolder(String setting, BiConsumer<Shop, Lease> test) {
        Locking.application(Threads.class, Orders.class)
                .withPropertyValues("lock.wait-time=" + WAIT, "lock.lease-time=10m", setting)
                .run(context -> {
                    LockManager locks = context.getBean(LockManager.class);
                    try (Lease holder = locks.acquireAsync(ORDER.leaseTime(Duration.ofMinutes(1)))
                            .join()) {
                        test.accept(
                                new Shop(
                                        context.getSourceApplicationContext(),
                                        context.getBean(Orders.class),
                                        locks,
                                        context.getBean(Threads.class).outcome),
                                holder);
                    }
                });
    }

    private static LockNotAcquiredException timeoutOf(Shop shop) {
        await().atMost(Duration.ofSeconds(30)).until(shop.outcome::isDone);
        assertThat(shop.outcome.exceptionNow()).isInstanceOf(LockNotAcquiredException.class);
        return (LockNotAcquiredException) shop.outcome.exceptionNow();
    }

    @ParameterizedTest
    @MethodSource("unattended")
    void outlastsTheWaitTime(Consumer<Shop> call) {
        behindAHolder("lock.enabled=true", (shop, holder) -> {
            call.accept(shop);
            await().during(WAIT.multipliedBy(2)).until(() -> !shop.outcome.isDone());

            holder.close();

            assertThat(shop.outcome).succeedsWithin(Duration.ofSeconds(30));
        });
    }

    @ParameterizedTest
    @MethodSource("attended")
    void otherCallsKeepTheirWaitTime(Consumer<Shop> call) {
        behindAHolder("lock.enabled=true", (shop, _) -> {
            call.accept(shop);

            assertThat(timeoutOf(shop).lockName()).isEqualTo("order");
        });
    }

    @Test
    void waitTimeOfZeroStays() {
        behindAHolder("lock.wait-time=0", (shop, _) -> {
            shop.orders.onEvent(shop::work);

            assertThat(timeoutOf(shop)).hasMessageContaining("waitTime=0");
        });
    }

    @Test
    void failsAfterOneMoreLeaseTime() {
        behindAHolder("lock.lease-time=1s", (shop, _) -> {
            shop.orders.onEvent(shop::work);

            assertThat(timeoutOf(shop).waited()).isGreaterThanOrEqualTo(WAIT.plusSeconds(1));
        });
    }

    @ParameterizedTest
    @MethodSource("unattended")
    void addedTimeEndsFiveSecondsAfterTheContextBeginsToClose(Consumer<Shop> call) {
        behindAHolder("lock.enabled=true", (shop, _) -> {
            shop.context.publishEvent(new ContextClosedEvent(shop.context));
            call.accept(shop);

            assertThat(timeoutOf(shop).waited()).isGreaterThan(WAIT.multipliedBy(2));
        });
    }
}
