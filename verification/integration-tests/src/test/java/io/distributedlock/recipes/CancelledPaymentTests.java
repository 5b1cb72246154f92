package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.micrometer.core.annotation.Timed;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAspectsAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/** The payments of the pages on asynchronous methods, whose caller gives up during the charge. */
class CancelledPaymentTests {

    static class Bank {
        final CompletableFuture<Void> isCharging = new CompletableFuture<>();
        final CompletableFuture<String> reply = new CompletableFuture<>();
        final CompletableFuture<Boolean> isRecordedUnderTheLock = new CompletableFuture<>();
    }

    abstract static class Steps {

        final Executor executor = new SimpleAsyncTaskExecutor();

        @Autowired
        Bank bank;

        @Autowired
        LockManager locks;

        String charge(long id) {
            bank.isCharging.complete(null);
            return bank.reply.join() + id;
        }

        String record(String charge) {
            bank.isRecordedUnderTheLock.complete(!locks.held().isEmpty());
            return charge;
        }
    }

    static class TimedPayments extends Steps {

        @Timed("payments")
        @DistributedLock("order:#{#id}")
        public CompletableFuture<String> pay(long id) {
            return CompletableFuture.supplyAsync(() -> charge(id), executor).thenApply(this::record);
        }
    }

    static class BlockingPayments extends Steps {

        @DistributedLock("order:#{#id}")
        public String pay(long id) {
            return record(charge(id));
        }
    }

    record Checkout(BlockingPayments payments, Executor executor) {

        public CompletableFuture<String> payLater(long id) {
            return CompletableFuture.supplyAsync(() -> payments.pay(id), executor);
        }
    }

    private static void assertIsRecorded(Function<ApplicationContext, CompletableFuture<String>> pay) {
        Locking.application(Bank.class, TimedPayments.class, BlockingPayments.class)
                .withBean(SimpleMeterRegistry.class)
                .withConfiguration(AutoConfigurations.of(MetricsAspectsAutoConfiguration.class))
                .withPropertyValues("management.observations.annotations.enabled=true")
                .run(context -> {
                    Bank bank = context.getBean(Bank.class);
                    LockManager locks = context.getBean(LockManager.class);
                    CompletableFuture<String> call = pay.apply(context);
                    await().until(bank.isCharging::isDone);

                    call.cancel(true);

                    await().during(Duration.ofMillis(200)).until(() -> !Locking.isFree("order:7", locks));
                    bank.reply.complete("charged");
                    assertThat(bank.isRecordedUnderTheLock)
                            .succeedsWithin(Duration.ofMinutes(1))
                            .isEqualTo(true);
                    await().until(() -> Locking.isFree("order:7", locks));
                });
    }

    @Test
    void futureBehindAdviceFinishesUnderItsLock() {
        assertIsRecorded(context -> context.getBean(TimedPayments.class).pay(7));
    }

    @Test
    void blockingMethodFinishesUnderItsLock() {
        assertIsRecorded(context ->
                new Checkout(context.getBean(BlockingPayments.class), new SimpleAsyncTaskExecutor()).payLater(7));
    }
}
