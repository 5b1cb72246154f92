package io.distributedlock.observe.internal;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.ContextPropagatingTaskDecorator;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

/** What the guide says about {@code @Async} tasks that a locked method starts with its context. */
class PropagatedReentryTests {

    private final Set<Thread> taskThreads = ConcurrentHashMap.newKeySet();

    private final ApplicationContextRunner application = Locking.application(Tasks.class, Orders.class)
            .withConfiguration(AutoConfigurations.of(TaskExecutionAutoConfiguration.class))
            .withBean(
                    TaskDecorator.class,
                    () -> task -> new ContextPropagatingTaskDecorator().decorate(() -> {
                        taskThreads.add(Thread.currentThread());
                        task.run();
                    }));

    @Configuration(proxyBeanMethods = false)
    @EnableAsync
    static class Tasks {}

    static class Orders {

        @DistributedLock("order:1")
        public CompletableFuture<?> future(Supplier<CompletableFuture<?>> work) {
            return work.get();
        }

        @DistributedLock("order:1")
        public Throwable blocking(Supplier<CompletableFuture<?>> work) {
            return work.get().handle((_, failure) -> failure).join();
        }

        @Async
        @DistributedLock("order:1")
        public CompletableFuture<Object> task(Callable<Object> work) throws Exception {
            return CompletableFuture.completedFuture(work.call());
        }
    }

    private static CompletableFuture<Object> task(Orders orders, Callable<Object> work) {
        try {
            return orders.task(work);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void concurrentTasksTakeTurns() {
        application.run(context -> {
            Orders orders = context.getBean(Orders.class);
            AtomicInteger counter = new AtomicInteger();
            CompletableFuture<Void> mayWrite = new CompletableFuture<>();
            Callable<Object> increment = () -> {
                int read = counter.get();
                mayWrite.join();
                return counter.getAndSet(read + 1);
            };

            CompletableFuture<?> all = orders.future(() -> CompletableFuture.allOf(
                    Stream.generate(() -> task(orders, increment)).limit(4).toArray(CompletableFuture[]::new)));
            // Each task has now read the counter, or waits for its turn.
            await().atMost(30, SECONDS)
                    .until(() -> taskThreads.stream()
                                    .filter(thread -> thread.getState() == Thread.State.WAITING)
                                    .count()
                            == 4);
            mayWrite.complete(null);

            assertThat(all).succeedsWithin(30, SECONDS);
            assertThat(counter).hasValue(4);
        });
    }

    @Test
    void successiveTasksReenter() {
        application.run(context -> {
            Orders orders = context.getBean(Orders.class);
            Function<Object, CompletableFuture<Object>> step = _ -> task(orders, () -> "done");

            assertThat(orders.future(() -> step.apply("").thenCompose(step).thenCompose(step)))
                    .succeedsWithin(30, SECONDS);
        });
    }

    @Test
    void taskDoesNotWaitForTheNestedBlockingCallThatHasStartedIt() {
        application.run(context -> {
            Orders orders = context.getBean(Orders.class);
            Supplier<CompletableFuture<?>> task = () -> task(orders, () -> "done");

            assertThat(orders.future(() -> CompletableFuture.completedFuture(orders.blocking(task))))
                    .succeedsWithin(30, SECONDS)
                    .isNull();
        });
    }

    @Test
    void taskOfABlockingMethodDoesNotReenter() {
        application.run(context -> {
            Orders orders = context.getBean(Orders.class);

            assertThat(orders.blocking(() -> task(orders, () -> "done")))
                    .hasCauseInstanceOf(LockNotAcquiredException.class);
        });
    }
}
