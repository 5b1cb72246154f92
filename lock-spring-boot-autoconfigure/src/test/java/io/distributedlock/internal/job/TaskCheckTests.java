package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import io.distributedlock.annotation.ScheduledLock;
import org.aspectj.lang.annotation.Aspect;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** Jobs that would not run as locked, tracked tasks. */
class TaskCheckTests extends SpringJobFixture {

    /** Spring ignores the schedules of a scheduler. */
    static class Ignored extends SimpleAsyncTaskScheduler {

        @Scheduled(cron = "${cron}")
        @ScheduledLock("job")
        public void run() {}
    }

    @Test
    void enabledJobWithoutATaskFailsAtStartup() {
        application(Ignored.class)
                .withPropertyValues("cron=0 0 * * * *")
                .run(application ->
                        assertThat(application).getFailure().hasStackTraceContaining("has registered no task"));
    }

    @Test
    void disabledJobNeedsNoTask() {
        application(Ignored.class, Unproxied.class)
                .withPropertyValues("cron=-")
                .run(application -> assertThat(application)
                        .hasNotFailed()
                        .getBean(Unproxied.class)
                        .isNotNull());
    }

    /** Spring never proxies an aspect. */
    @Lazy
    @Aspect
    static class Unproxied {

        @Scheduled(cron = "${cron:0 0 * * * *}")
        @ScheduledLock("job")
        public void run() {}
    }

    @Test
    void lazyBeanWithoutAProxyFailsAndLeavesNoTask() {
        application(Unproxied.class).run(application -> {
            assertThatException()
                    .isThrownBy(() -> application.getBean(Unproxied.class))
                    .withStackTraceContaining("would be scheduled without its lock");

            assertThat(application.getBean(ScheduledTaskHolder.class).getScheduledTasks())
                    .isEmpty();
        });
    }
}
