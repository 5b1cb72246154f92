package io.distributedlock.alone;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.autoconfigure.InMemoryLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** As without a lock, the jobs of a destroyed bean stop. Spring 6 and 7 keep their tasks under different keys. */
class DestroyedJobTests {

    @EnableScheduling
    static class Scheduling {}

    static class Report {
        @Scheduled(cron = "0 0 2 29 2 *")
        @ScheduledLock("report")
        public void send() {}
    }

    static class ReportInACycle extends Report {
        @Autowired
        Mailer mailer;

        /** Scheduled on the target, because no proxy forwards it. */
        @Scheduled(cron = "0 0 3 29 2 *")
        public final void cleanUp() {}
    }

    static class UnlockedJobInACycle {
        @Autowired
        Mailer mailer;

        @DistributedLock("report")
        public void send() {}

        @Scheduled(cron = "0 0 3 29 2 *")
        public void cleanUp() {}
    }

    static class Mailer {
        @Autowired
        @Qualifier("report")
        Object report;
    }

    @ParameterizedTest
    @ValueSource(classes = {Report.class, ReportInACycle.class, UnlockedJobInACycle.class})
    void jobsStopWithTheirBean(Class<?> type) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        AopAutoConfiguration.class, InMemoryLockAutoConfiguration.class, LockAutoConfiguration.class))
                .withPropertyValues("lock.backend=memory")
                .withAllowCircularReferences(true)
                .withUserConfiguration(Scheduling.class)
                .withBean("report", type)
                .withBean(Mailer.class)
                .run(context -> {
                    ScheduledTaskHolder tasks = context.getBean(ScheduledTaskHolder.class);
                    assertThat(tasks.getScheduledTasks()).isNotEmpty();

                    ((DefaultListableBeanFactory) context.getBeanFactory()).destroySingleton("report");

                    assertThat(tasks.getScheduledTasks()).isEmpty();
                });
    }
}
