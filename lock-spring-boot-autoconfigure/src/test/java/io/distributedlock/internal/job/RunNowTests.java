package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.job.DueTime;
import io.distributedlock.job.JobRecord;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.core.annotation.Order;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** Calls of a job that only look like the late firing of another instance. */
@ExtendWith(OutputCaptureExtension.class)
@ResourceLock(Resources.GLOBAL)
class RunNowTests extends SpringJobFixture {

    private static final String NIGHTLY = "0 0 2 * * *";

    static class Report extends Recording {

        @Scheduled(cron = NIGHTLY)
        @ScheduledLock(name = "job", minHoldTime = "0s")
        public void run() {
            seen.all.add(DueTime.current());
        }
    }

    @Test
    void buttonIsADirectCall() {
        application(Report.class).run(context -> {
            fireAt(DUE.minusSeconds(600), context);
            assertThat(status(context).lastRun()).isNull();
            fireAt(DUE, context);
            fireAt(DUE.plusSeconds(600), context);

            assertThat(seen.all).containsExactly(Optional.of(DUE), Optional.of(DUE), Optional.of(DUE));
            assertThat(status(context).lastRun().began()).isEqualTo(DUE);
        });
    }

    @ParameterizedTest
    @CsvSource({"-600, false", "-600, true", "5, false"})
    void previewOfTheNextRunsDoesNotTurnTheTimerIntoAButton(int second, boolean withOwnClock) {
        application(Report.class).run(context -> {
            scheduler.now = DUE.plusSeconds(second);
            CronTask task = (CronTask) context.getBean(ScheduledTaskHolder.class)
                    .getScheduledTasks()
                    .iterator()
                    .next()
                    .getTask();
            Instant next = scheduler.now;
            for (int i = 0; i < 5; i++) {
                var after = new SimpleTriggerContext(
                        withOwnClock ? Clock.fixed(next, ZoneOffset.UTC) : scheduler.getClock());
                after.update(next, next, next);
                next = task.getTrigger().nextExecution(after);
            }

            fireAt(DUE.plusSeconds(10), context);

            assertThat(status(context).lastRun())
                    .extracting(JobRecord::due, JobRecord::began)
                    .containsExactly(DUE, DUE.plusSeconds(10));
        });
    }

    static class Sync extends Recording {

        @Scheduled(fixedDelayString = "1h")
        @ScheduledLock("job")
        public void run() {
            seen.all.add("run");
            if (seen.all.size() == 1) {
                throw new IllegalStateException("first run");
            }
        }
    }

    @Test
    void buttonRepeatsAFailedPeriodicJob() {
        application(Sync.class).run(context -> {
            assertThatIllegalStateException().isThrownBy(() -> fireAt(DUE, context));

            fireAt(DUE.plusSeconds(60), context);

            assertThat(seen.all).hasSize(2);
        });
    }

    static class Import extends Recording {

        @Scheduled(cron = NIGHTLY)
        @ScheduledLock(name = "job", minHoldTime = "0s", takeOver = true)
        public void run() {
            seen.all.add(DueTime.current());
        }
    }

    @Test
    void withTakeOverTheButtonCountsAsTheRunAndLogsThat(CapturedOutput log) {
        application(Import.class).run(context -> {
            fireAt(DUE.minusSeconds(600), context);
            fireAt(DUE, context);

            assertThat(seen.all).containsExactly(Optional.of(DUE));
            assertThat(log)
                    .containsOnlyOnce("Import.run() was started outside its schedule")
                    .contains("counts as the run due " + DUE);
        });
    }

    static class Billing extends Recording {

        @Scheduled(cron = NIGHTLY)
        @DistributedLock(name = "job", waitTime = "0")
        public void run() {
            seen.all.add(DueTime.current());
        }
    }

    @Aspect
    @Order(0)
    static class EachTenant {

        @Around("execution(public void run()) && within(io.distributedlock.internal.job.RunNowTests.*)")
        public void each(ProceedingJoinPoint job) throws Throwable {
            for (int tenant = 0; tenant < 3; tenant++) {
                job.proceed();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Billing.class, Report.class})
    void aspectRunsTheJobForEachTenant(Class<?> job, CapturedOutput log) {
        application(job, EachTenant.class).run(context -> {
            fireAt(DUE, context);

            assertThat(seen.all).isEqualTo(List.of(Optional.of(DUE), Optional.of(DUE), Optional.of(DUE)));
            assertThat(log).doesNotContain("Skipped a call");
        });
    }

    static class HeldImport extends Recording {
        @Scheduled(cron = NIGHTLY)
        @ScheduledLock(name = "job", minHoldTime = "1h", takeOver = true)
        public void run() {
            seen.all.add("run");
        }
    }

    static class HeldReport extends Recording {
        @Scheduled(cron = NIGHTLY)
        @ScheduledLock(name = "job", minHoldTime = "1h")
        public void run() {
            seen.all.add("run");
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Import.class, HeldImport.class, HeldReport.class})
    void jobThatSkipsItsOtherTenantsWarnsUnlessItSkipsAll(Class<?> job, CapturedOutput log) {
        application(job, EachTenant.class).run(context -> {
            fireAt(DUE, context);
            fireAt(DUE, context);

            assertThat(seen.all).hasSize(1);
            assertThat(log).containsOnlyOnce("Order that aspect inside the lock: remove its @Order");
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Import.class, HeldImport.class, HeldReport.class})
    void schedulerThatRepeatsTheTaskForEachTenantWarnsOnce(Class<?> job, CapturedOutput log) {
        application(job).run(context -> {
            for (int tenant = 0; tenant < 3; tenant++) {
                fireAt(DUE, context);
            }

            assertThat(seen.all).hasSize(1);
            assertThat(log).containsOnlyOnce("only the first call runs: loop in the method, or in an aspect");
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Import.class, HeldReport.class})
    void plannedFiringIsSkippedWithoutThatWarning(Class<?> job, CapturedOutput log) {
        application(job).run(context -> {
            Lease other = Locking.anotherHolderOf("job", context.getBean(LockManager.class));
            try (other) {
                fireAt(DUE, context);

                assertThat(seen.all).isEmpty();
                assertThat(log).doesNotContain("only the first call runs");
            }
        });
    }

    @Aspect
    static class EachTenantWithoutOrder {
        @Around("execution(public void run()) && within(io.distributedlock.internal.job.RunNowTests.*)")
        public void each(ProceedingJoinPoint job) throws Throwable {
            new EachTenant().each(job);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Import.class, HeldImport.class, HeldReport.class})
    void aspectInsideTheLockReachesEachTenant(Class<?> job, CapturedOutput log) {
        application(job, EachTenantWithoutOrder.class).run(context -> {
            fireAt(DUE, context);

            assertThat(seen.all).hasSize(3);
            assertThat(log).doesNotContain("Skipped a call");
        });
    }

    public static class Feed extends Recording {

        public String getSupplier() {
            return "acme";
        }

        @Scheduled(cron = NIGHTLY)
        @DistributedLock(name = "supplier:#{target.supplier}", waitTime = "0")
        public void load() {
            seen.all.add(this);
        }
    }

    @Test
    void twoBeansWithTheSameComputedNameBothRun() {
        application()
                .withBean("prices", Feed.class)
                .withBean("stock", Feed.class)
                .run(context -> {
                    fireAt(DUE, context);

                    assertThat(seen.all).hasSize(2).doesNotHaveDuplicates();
                });
    }

    static class LaterAtARate extends Recording {
        @Scheduled(fixedRateString = "1h", initialDelayString = "1h")
        @ScheduledLock("job")
        public void run() {
            seen.all.add(DueTime.current().orElseThrow());
        }
    }

    static class LaterWithADelay extends Recording {
        @Scheduled(fixedDelayString = "1h", initialDelayString = "1h")
        @ScheduledLock("job")
        public void run() {
            seen.all.add(DueTime.current().orElseThrow());
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {LaterAtARate.class, LaterWithADelay.class})
    void buttonDuringTheInitialDelayLeavesNoRecord(Class<?> job) {
        application(job).run(context -> {
            ManualScheduler.fire(context);

            assertThat(seen.all).containsExactly(scheduler.now);
            assertThat(status(context).lastRun()).isNull();
        });
    }

    static class Recursive extends Recording {
        @Autowired
        ApplicationContext context;

        @Scheduled(cron = "0 0 2 * * *")
        @ScheduledLock(name = "job", takeOver = true)
        public void run() {
            seen.all.add("page");
            if (seen.all.size() == 1) {
                context.getBean(Recursive.class).run();
                context.getBean(Recursive.class).run();
            }
        }
    }

    @Test
    void callsOfAJobToItselfAreDirectCalls() {
        application(Recursive.class).run(context -> fireAt(DUE, context));

        assertThat(seen.all).hasSize(3);
    }
}
