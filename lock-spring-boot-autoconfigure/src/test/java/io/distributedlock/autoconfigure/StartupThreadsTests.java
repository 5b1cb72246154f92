package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.observe.internal.LockMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A bean waits for work on another thread while it is initialized. Spring holds its singleton lock meanwhile, so the
 * work must not need a bean that does not exist yet.
 */
class StartupThreadsTests {

    /** Creates the bean "loader" before all others, as a web server does with its filters. */
    private static ApplicationContextRunner application(Class<?> beans) {
        return new ApplicationContextRunner(() -> new AnnotationConfigApplicationContext() {
                    @Override
                    protected void onRefresh() {
                        getBean("loader");
                    }
                })
                .withConfiguration(AutoConfigurations.of(
                        AopAutoConfiguration.class,
                        InMemoryLockAutoConfiguration.class,
                        LockAutoConfiguration.class,
                        LockMetricsAutoConfiguration.class))
                .withPropertyValues("lock.backend=memory")
                .withBean(SimpleMeterRegistry.class)
                .withUserConfiguration(EngineBeanTests.Database.class, beans);
    }

    private static InitializingBean waitsFor(Runnable work) {
        return () -> CompletableFuture.runAsync(work, task -> new Thread(task).start())
                .get(20, TimeUnit.SECONDS);
    }

    static class Transaction {
        @Bean
        InitializingBean loader(TransactionTemplate transactions) {
            return waitsFor(() -> transactions.executeWithoutResult(_ -> {}));
        }
    }

    @Test
    void transactionNeedsNoBean() {
        application(Transaction.class).run(context -> assertThat(context).hasNotFailed());
    }

    static class Lock {
        @Bean
        InitializingBean loader(LockManager locks) {
            return waitsFor(() -> locks.acquire(LockRequest.of("keys")).close());
        }
    }

    @Test
    void lockIsCountedOnceTheRegistryExists() {
        application(Lock.class).run(context -> {
            MeterRegistry meters = context.getBean(MeterRegistry.class);
            context.getBean(LockMetrics.class).bindTo(meters);
            assertThat(meters.get("lock.acquire").timer().count()).isOne();
        });
    }

    @Test
    void lazyBeanMayWaitForATransactionOrALock() {
        for (Class<?> beans : List.of(Transaction.class, Lock.class)) {
            Locking.application(EngineBeanTests.Database.class, beans)
                    .withConfiguration(AutoConfigurations.of(LockMetricsAutoConfiguration.class))
                    .withBean(SimpleMeterRegistry.class)
                    .withInitializer(context ->
                            context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                    .run(context -> {
                        assertThat(context.getBean("loader")).isNotNull();
                        context.getBean(LockManager.class)
                                .acquire(LockRequest.of("keys"))
                                .close();
                        await().until(() -> context.getBeanFactory().containsSingleton("simpleMeterRegistry"));
                    });
        }
    }

    static class Keys {
        @DistributedLock(name = "keys", condition = "#locked")
        public void load(boolean locked) {}
    }

    static class Bypass {
        @Bean
        Keys keys() {
            return new Keys();
        }

        @Bean
        InitializingBean loader(Keys keys) {
            return waitsFor(() -> keys.load(false));
        }
    }

    @Test
    void callWithoutItsLockNeedsNoBean() {
        application(Bypass.class).run(context -> assertThat(context).hasNotFailed());
    }

    static class Annotated {
        @Bean
        Keys keys() {
            return new Keys();
        }

        @Bean
        InitializingBean loader(Keys keys, LockManager createdFirst) {
            return waitsFor(() -> keys.load(true));
        }
    }

    @Test
    void lockedMethodNeedsOnlyItsManager() {
        application(Annotated.class).run(context -> assertThat(context).hasNotFailed());
    }

    static class Gauge {
        @Bean
        InitializingBean loader(LockMetrics metrics) {
            MeterRegistry meters = new SimpleMeterRegistry();
            metrics.bindTo(meters);
            return waitsFor(
                    () -> assertThat(meters.get("lock.held").gauge().value()).isZero());
        }
    }

    @Test
    void gaugeNeedsNoBean() {
        application(Gauge.class).run(context -> assertThat(context).hasNotFailed());
    }
}
