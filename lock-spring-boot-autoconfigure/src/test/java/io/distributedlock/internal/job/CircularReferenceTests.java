package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.job.DueTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.core.Ordered;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import reactor.core.publisher.Mono;

/** In a circular reference, Spring gives post-processors the bean itself instead of its proxy. */
class CircularReferenceTests extends SpringJobFixture {

    abstract static class InACycle extends Recording {

        @Autowired
        protected ObjectProvider<LockManager> locks;

        @Autowired
        protected Partner partner;

        protected void record() {
            seen.all.add(locks.getObject().held().isEmpty() ? "unlocked" : "locked");
        }
    }

    static class Partner {

        @Autowired
        InACycle other;
    }

    static class Plain extends InACycle {

        @Scheduled(cron = "0 0 * * * *")
        @ScheduledLock("job")
        public void run() {
            record();
        }
    }

    static class Reactive extends InACycle {

        @Scheduled(cron = "0 0 * * * *")
        @ScheduledLock(name = "job", takeOver = true)
        public Mono<Void> run() {
            return Mono.fromRunnable(this::record);
        }
    }

    @EnableAsync
    static class Asynchronous extends InACycle {

        @Async
        @Scheduled(fixedRate = 60_000)
        @DistributedLock(name = "job", waitTime = "5s")
        public void run() {
            record();
        }
    }

    private ApplicationContextRunner cycle(Class<?>... beans) {
        return application(beans).withUserConfiguration(Partner.class).withAllowCircularReferences(true);
    }

    @ParameterizedTest
    @ValueSource(classes = {Plain.class, Reactive.class, Asynchronous.class})
    void jobRunsUnderItsLock(Class<?> job) {
        cycle(job).run(application -> {
            fireAt(DUE, application);

            await().atMost(Duration.ofSeconds(30)).until(() -> !seen.all.isEmpty());
            assertThat(seen.all).containsExactly("locked");
            assertThat(application.getBean(Partner.class).other).isSameAs(application.getBean(job));
        });
    }

    interface Reports {

        void send();
    }

    abstract static class LockedReports extends Recording implements Reports {

        @Autowired
        ObjectProvider<LockManager> locks;

        @Autowired
        Reports self;

        @Override
        @DistributedLock("report")
        public void send() {
            seen.all.add(locks.getObject().held().isEmpty() ? "unlocked" : "locked");
        }
    }

    static class PrivateTimer extends LockedReports {

        @Scheduled(cron = "0 0 * * * *")
        @SuppressWarnings("UnusedMethod") // Spring calls it
        private void tick() {
            self.send();
        }
    }

    static class FinalTimer extends LockedReports {

        @Scheduled(cron = "0 0 * * * *")
        public final void tick() {
            self.send();
        }
    }

    static class PublicTimer extends LockedReports {

        @Scheduled(cron = "0 0 * * * *")
        public void tick() {
            self.send();
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {PrivateTimer.class, FinalTimer.class, PublicTimer.class})
    void timerThatTheProxyCannotForwardRunsOnTheBean(Class<?> timer) {
        for (boolean classProxies : new boolean[] {true, false}) {
            seen.all.clear();
            application(timer)
                    .withAllowCircularReferences(true)
                    .withPropertyValues("spring.aop.proxy-target-class=" + classProxies)
                    .run(application -> {
                        fireAt(DUE, application);

                        assertThat(seen.all).containsExactly("locked");
                    });
        }
    }

    static class InjectsItself extends Recording {

        @Autowired
        InjectsItself self;

        @Scheduled(cron = "0 0 * * * *")
        @ScheduledLock(name = "job", takeOver = true)
        public void run() {
            seen.all.add(MDC.get("tenant") + " " + DueTime.current().orElse(null));
        }
    }

    @Test
    void jobThatInjectsItselfIsTakenOverWithItsOuterAdvice() {
        application(InjectsItself.class, WholeTaskTests.Tenant.class)
                .withAllowCircularReferences(true)
                .run(application -> {
                    standBy(application);
                    scheduler.runUntil(() -> !seen.all.isEmpty());

                    assertThat(seen.all).containsExactly("job " + DUE);
                });
    }

    @Test
    void tasksEndWithTheirBean() {
        cycle(Plain.class).run(application -> {
            ((DefaultListableBeanFactory) application.getBeanFactory())
                    .destroySingleton(application.getBeanNamesForType(Plain.class)[0]);

            assertThat(application.getBean(ScheduledTaskHolder.class).getScheduledTasks())
                    .isEmpty();
        });
    }

    record NeedsTheJob(Plain job) implements BeanPostProcessor {}

    @Test
    void jobThatAPostProcessorNeedsRunsUnderItsLock() {
        cycle(Plain.class).withBean(NeedsTheJob.class).run(application -> {
            fireAt(DUE, application);

            assertThat(seen.all).containsExactly("locked");
        });
    }

    static class OtherProcessor extends ScheduledAnnotationBeanPostProcessor {}

    @Test
    void jobOfAnotherLibrarysProcessorRunsUnderItsLock() {
        Locking.application(Plain.class, Partner.class, OtherProcessor.class)
                .withAllowCircularReferences(true)
                .withBean(Seen.class, () -> seen)
                .withBean(TaskScheduler.class, () -> scheduler)
                .run(application -> {
                    fireAt(DUE, application);

                    assertThat(seen.all).containsExactly("locked");
                });
    }

    static class Listener extends InACycle implements ApplicationListener<PayloadApplicationEvent<String>> {

        @Override
        @DistributedLock("job")
        public void onApplicationEvent(PayloadApplicationEvent<String> event) {
            record();
        }
    }

    /** Keeps the bean that it is given, as the processors of Kafka, RabbitMQ and JMS listeners do. */
    static class Endpoints implements BeanPostProcessor, Ordered {

        private final List<Listener> all = new ArrayList<>();

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof Listener listener) {
                all.add(listener);
            }
            return bean;
        }

        @Override
        public int getOrder() {
            return LOWEST_PRECEDENCE;
        }
    }

    @Test
    void messageListenerRunsUnderItsLock() {
        cycle(Listener.class, Endpoints.class).run(application -> {
            application.getBean(Endpoints.class).all.forEach(listener -> listener.onApplicationEvent(null));

            assertThat(seen.all).containsExactly("locked");
        });
    }

    @Test
    void applicationListenerRunsOnceUnderItsLock() {
        cycle(Listener.class).run(application -> {
            application.publishEvent("paid");

            assertThat(seen.all).containsExactly("locked");
        });
    }
}
