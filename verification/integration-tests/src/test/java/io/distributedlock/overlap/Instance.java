package io.distributedlock.overlap;

import static java.time.Instant.EPOCH;

import io.distributedlock.autoconfigure.LeaderElectionAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.election.LeaderElection;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.spi.LockBackend;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.support.SimpleTriggerContext;
import org.springframework.transaction.annotation.EnableTransactionManagement;

/** One instance of the {@link Application}, in its own Spring context. */
record Instance(AnnotationConfigApplicationContext context) {

    @Configuration(proxyBeanMethods = false)
    @EnableAsync
    @EnableScheduling
    @ImportAutoConfiguration({
        AopAutoConfiguration.class,
        TaskExecutionAutoConfiguration.class,
        TaskSchedulingAutoConfiguration.class,
        LockAutoConfiguration.class,
        LeaderElectionAutoConfiguration.class
    })
    static class Defaults {}

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    static class WithTransactions {}

    /** The work of the combination that is running. */
    public static final class Current implements Supplier<Work> {

        volatile Work work = new Work("none", Combination.all().get(0));

        @Override
        public Work get() {
            return work;
        }
    }

    static Instance start(LockBackend store, Current current, List<Class<?>> beans, String... properties) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of("lock.backend=memory", "lock.wait-time=1m")
                .and(properties)
                .applyTo(context);
        context.registerBean(LockBackend.class, () -> store);
        context.registerBean("current", Current.class, () -> current);
        context.registerBean("onThread", SlowTransactions.OnThread.class, () -> new SlowTransactions.OnThread(current));
        context.registerBean("reactive", SlowTransactions.Reactive.class, () -> new SlowTransactions.Reactive(current));
        context.register(Defaults.class, Application.class, SeveralLocks.class, SeveralLocks.Inner.class);
        beans.forEach(context::register);
        context.refresh();
        return new Instance(context);
    }

    Application application() {
        return context.getBean(Application.class);
    }

    LockEngine locks() {
        return context.getBean(LockEngine.class);
    }

    LeaderElection election() {
        return context.getBean(LeaderElection.class);
    }

    void fireJob() {
        for (ScheduledTask scheduled :
                context.getBean(ScheduledTaskHolder.class).getScheduledTasks()) {
            CronTask task = (CronTask) scheduled.getTask();
            // As a late timer does: a firing that the trigger has not planned is a direct call.
            task.getTrigger().nextExecution(new SimpleTriggerContext(EPOCH, EPOCH, EPOCH));
            task.getRunnable().run();
        }
    }
}
