package io.distributedlock.observe;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.task.support.ContextPropagatingTaskDecorator;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

/** What the guide says about {@code @Async} tasks that a locked method starts with its context. */
@Isolated
@ExtendWith(OutputCaptureExtension.class)
class PropagatedReentryTests {

    private static final String WARNING = "Lock 'order:1' does not exclude the threads";

    private final ApplicationContextRunner application = Locking.application(Tasks.class, Orders.class)
            .withConfiguration(AutoConfigurations.of(TaskExecutionAutoConfiguration.class))
            .withBean(ContextPropagatingTaskDecorator.class);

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
            return work.get().handle((value, failure) -> failure).join();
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
    void concurrentTasksAreReportedOnce(CapturedOutput output) {
        application.run(context -> {
            Orders orders = context.getBean(Orders.class);
            CyclicBarrier allInside = new CyclicBarrier(4);
            Supplier<CompletableFuture<?>> fourTasks = () ->
                    CompletableFuture.allOf(Stream.generate(() -> task(orders, () -> allInside.await(30, SECONDS)))
                            .limit(4)
                            .toArray(CompletableFuture[]::new));

            assertThat(orders.future(fourTasks)).succeedsWithin(30, SECONDS);
            assertThat(orders.future(fourTasks)).succeedsWithin(30, SECONDS);

            assertThat(output.getAll()).containsOnlyOnce(WARNING);
        });
    }

    @Test
    void successiveTasksReenterWithoutAWarning(CapturedOutput output) {
        application.run(context -> {
            Orders orders = context.getBean(Orders.class);
            Function<Object, CompletableFuture<Object>> step = before -> task(orders, () -> "done");

            assertThat(orders.future(() -> step.apply("").thenCompose(step).thenCompose(step)))
                    .succeedsWithin(30, SECONDS);

            assertThat(output.getAll()).doesNotContain(WARNING);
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
