package io.distributedlock.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The warnings about locks that are acquired after a transaction has begun, and their advice. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated
class LateLockTests {

    private static final String SUSPENDED = " was called inside a transaction that is suspended or completing";

    static class Stock {

        @Autowired
        JdbcTemplate jdbc;

        @DistributedLock("stock")
        @Transactional
        public void take() {
            int taken =
                    jdbc.queryForList("select taken from stock", Integer.class).get(0);
            jdbc.update("update stock set taken = ?", taken + 1);
        }

        @DistributedLock("stock")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void requiresNew() {}

        @DistributedLock("stock")
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        public void notSupported() {}

        @DistributedLock("stock")
        public void first() {}

        @DistributedLock("stock")
        public void second() {}

        @DistributedLock("stock")
        public void third() {}

        @DistributedLock(name = "supplier", permits = 3)
        public void askSupplier() {}
    }

    static class Checkout {

        @DistributedLock("stock")
        @Transactional
        public void asAdvised(Runnable step) {
            step.run();
        }

        @Transactional
        public void inTransaction(Runnable step) {
            step.run();
        }

        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        public void withoutTransaction(Runnable step) {
            step.run();
        }

        @Transactional(propagation = Propagation.SUPPORTS)
        public void either(Runnable step) {
            step.run();
        }
    }

    private final ApplicationContextRunner application = Locking.application(Stock.class, Checkout.class)
            .withConfiguration(AutoConfigurations.of(
                    DataSourceAutoConfiguration.class,
                    DataSourceTransactionManagerAutoConfiguration.class,
                    JdbcTemplateAutoConfiguration.class,
                    TransactionAutoConfiguration.class))
            .withPropertyValues("lock.wait-time=60s");

    @Test
    void methodThatSuspendsTheTransactionGetsOneWarning(CapturedOutput output) {
        application.run(context -> {
            Stock stock = context.getBean(Stock.class);
            context.getBean(Checkout.class).inTransaction(() -> {
                stock.requiresNew();
                stock.requiresNew();
                stock.notSupported();
            });

            assertThat(output)
                    .containsOnlyOnce("Stock.requiresNew()" + SUSPENDED)
                    .containsOnlyOnce("Stock.notSupported()" + SUSPENDED);
        });
    }

    @Test
    void semaphoreGetsNoAdvice(CapturedOutput output) {
        application.run(context -> {
            context.getBean(Checkout.class).inTransaction(context.getBean(Stock.class)::askSupplier);
            assertThat(output).doesNotContain("Stock.askSupplier()");
        });
    }

    /** Spring Kafka's transaction manager is configured in this way. */
    @Test
    void transactionWithoutSynchronizationGetsNoWarning(CapturedOutput output) {
        application.run(context -> {
            context.getBean(AbstractPlatformTransactionManager.class)
                    .setTransactionSynchronization(AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER);

            context.getBean(Checkout.class).inTransaction(context.getBean(Stock.class)::first);

            assertThat(output).doesNotContain("Stock.first()");
        });
    }

    @Test
    void transactionThatTheCallerHasSuspendedOrIsCompletingGetsAWarning(CapturedOutput output) {
        application.run(context -> {
            Stock stock = context.getBean(Stock.class);
            Checkout checkout = context.getBean(Checkout.class);
            TransactionTemplate suspending = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            suspending.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);

            checkout.inTransaction(() -> {
                checkout.withoutTransaction(() -> checkout.either(stock::first));
                suspending.executeWithoutResult(_ -> stock.second());
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCompletion(int status) {
                        stock.third();
                    }
                });
            });

            assertThat(output)
                    .contains("Stock.first()" + SUSPENDED, "Stock.second()" + SUSPENDED, "Stock.third()" + SUSPENDED);
        });
    }

    @Test
    void noWarningWithoutAnOpenTransaction(CapturedOutput output) {
        application.run(context -> {
            Stock stock = context.getBean(Stock.class);
            Checkout checkout = context.getBean(Checkout.class);

            checkout.inTransaction(() -> {});
            stock.requiresNew();
            stock.notSupported();
            checkout.withoutTransaction(stock::first);
            checkout.either(stock::second);

            assertThat(output).doesNotContain("inside a transaction");
        });
    }

    @Test
    void waitersOfALockOutsideTheTransactionLeaveTheDefaultPoolFree(CapturedOutput output) {
        application.run(context -> {
            Stock stock = context.getBean(Stock.class);
            Checkout checkout = context.getBean(Checkout.class);
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.execute("create table stock as select 0 as taken");
            HikariDataSource pool = context.getBean(HikariDataSource.class);
            List<Thread> callers = new ArrayList<>();
            List<CompletableFuture<Void>> calls = new ArrayList<>();

            Lease other = Locking.anotherHolderOf("stock", context.getBean(LockManager.class));
            try (other) {
                for (int i = 0; i < 25; i++) {
                    calls.add(CompletableFuture.runAsync(
                            () -> checkout.asAdvised(() -> {
                                stock.take();
                                stock.requiresNew();
                            }),
                            call -> callers.add(new Thread(call))));
                }
                callers.forEach(Thread::start);
                await().atMost(30, TimeUnit.SECONDS)
                        .until(() -> callers.stream()
                                .map(Thread::getState)
                                .allMatch(
                                        state -> state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING));
                assertThat(pool.getMaximumPoolSize()).isLessThan(callers.size());
                assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();
            }

            for (CompletableFuture<Void> call : calls) {
                call.get(60, TimeUnit.SECONDS);
            }
            assertThat(jdbc.queryForObject("select taken from stock", Integer.class))
                    .isEqualTo(25);
            assertThat(output).doesNotContain("inside a transaction");
        });
    }
}
