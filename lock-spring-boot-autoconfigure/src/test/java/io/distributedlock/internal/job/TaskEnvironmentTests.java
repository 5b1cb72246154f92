package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.job.DueTime;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.Task;

/** Jobs whose tasks the application wraps in decorators, error handlers, scopes and observations. */
@Tag("timing")
class TaskEnvironmentTests extends SpringJobFixture {

    static class Failing extends Recording {

        @Scheduled(fixedRateString = "1d", initialDelayString = "1d")
        @ScheduledLock(name = "job", takeOver = true)
        public void run() {
            throw new IllegalStateException("run as " + MDC.get("user"));
        }
    }

    @Test
    void takeoverHasTheDecoratorAndErrorHandlerOfItsScheduler() {
        ThreadPoolTaskScheduler real = new ThreadPoolTaskScheduler();
        real.setErrorHandler(failure -> seen.all.add(failure.getMessage()));
        real.setTaskDecorator(task -> () -> {
            MDC.put("user", "system");
            try {
                task.run();
            } finally {
                MDC.remove("user");
            }
        });
        Locking.application(ScheduledJobTests.Scheduling.class, Failing.class)
                .withBean(Seen.class, () -> seen)
                .withBean(ThreadPoolTaskScheduler.class, () -> real)
                .run(application -> {
                    LockManager locks = application.getBean(LockManager.class);
                    try (Lease _ = Locking.anotherHolderOf("job", locks)) {
                        ManualScheduler.fire(application);
                        await().until(() -> !locks.inspect("job").waiters().isEmpty());
                    }
                    await().atMost(Duration.ofSeconds(30)).until(() -> !seen.all.isEmpty());

                    assertThat(seen.all).containsExactly("run as system");
                });
    }

    @Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Scoped extends Recording implements DisposableBean {

        private volatile boolean isDestroyed;

        public void create() {}

        @Override
        public void destroy() {
            isDestroyed = true;
        }

        @Scheduled(cron = "${cron}")
        @ScheduledLock(name = "job", takeOver = true, minHoldTime = "0")
        public void run() {
            assertThat(isDestroyed).isFalse();
            seen.all.add(DueTime.current().orElseThrow());
        }
    }

    static class RefreshScope extends SimpleThreadScope {

        private Runnable destruction = () -> {};

        @Override
        public void registerDestructionCallback(String name, Runnable callback) {
            destruction = callback;
        }

        void refresh(String name) {
            remove(name);
            destruction.run();
        }
    }

    @Test
    void refreshedBeanBehindAScopedProxyTakesOverAndHasItsNewSchedule() {
        RefreshScope scope = new RefreshScope();
        application(Scoped.class)
                .withInitializer(context -> context.getBeanFactory().registerScope("refresh", scope))
                .withPropertyValues("cron=0 0 2 * * *")
                .run(application -> {
                    Scoped proxy = application.getBean(Scoped.class);
                    proxy.create();
                    standBy(application);

                    TestPropertyValues.of("cron=0 * * * * *").applyTo(application);
                    for (String name : application.getBeanNamesForType(Scoped.class)) {
                        if (name.startsWith("scopedTarget.")) {
                            scope.refresh(name);
                        }
                    }
                    proxy.create();
                    scheduler.runUntil(() -> !seen.all.isEmpty());
                    fireAt(DUE.plusSeconds(60), application);

                    assertThat(seen.all).containsExactly(DUE, DUE.plusSeconds(60));
                    assertThat(status(application).schedule()).startsWith("0 * * * * *");
                });
    }

    static class Various {

        @Scheduled(cron = "0 0 2 * * *")
        @ScheduledLock(name = "cron", takeOver = true)
        public void cron() {}

        @Scheduled(fixedRate = 60_000, initialDelay = 1_000)
        @ScheduledLock("rate")
        public void rate() {}

        @Scheduled(fixedDelay = 120_000)
        @ScheduledLock("delay")
        public void delay() {}

        @Scheduled(cron = "0 0 3 * * *")
        public void unlocked() {}
    }

    @Test
    void tasksAndObservationsAreThoseOfPlainSpring() {
        List<String> plain = tasksAndObservations(new ApplicationContextRunner()
                .withUserConfiguration(ScheduledJobTests.Scheduling.class, Various.class)
                .withBean(ManualScheduler.class, () -> scheduler));

        assertThat(plain).hasSize(8);
        assertThat(tasksAndObservations(application(Various.class))).containsExactlyInAnyOrderElementsOf(plain);
    }

    private static List<String> tasksAndObservations(ApplicationContextRunner runner) {
        List<String> found = new ArrayList<>();
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(new ObservationHandler<>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return true;
            }

            @Override
            public void onStop(Observation.Context context) {
                found.add(context.getName() + " " + context.getAllKeyValues());
            }
        });
        runner.withBean(SchedulingConfigurer.class, () -> tasks -> tasks.setObservationRegistry(registry))
                .run(application -> {
                    ManualScheduler.fire(application);
                    application
                            .getBean(ScheduledTaskHolder.class)
                            .getScheduledTasks()
                            .forEach(task -> found.add(describe(task.getTask())));
                });
        return found;
    }

    /** The properties that the scheduledtasks endpoint reads. */
    private static String describe(Task task) {
        String times = task instanceof IntervalTask interval
                ? interval.getIntervalDuration() + " " + interval.getInitialDelayDuration()
                : ((CronTask) task).getExpression();
        return List.of(
                        task.getRunnable(),
                        task instanceof FixedRateTask,
                        task instanceof FixedDelayTask,
                        times,
                        task.getLastExecutionOutcome().status())
                .toString();
    }
}
