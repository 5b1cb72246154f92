package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.annotation.ScheduledLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.scheduling.annotation.Scheduled;

@ExtendWith(OutputCaptureExtension.class)
@ResourceLock(Resources.GLOBAL)
class SharedLockCheckTests extends SpringJobFixture {

    private static final String WARNING = "have the same lock";

    static class Copied {

        @Scheduled(cron = "0 * * * * *")
        @ScheduledLock("stock")
        public void frequent() {}

        @Scheduled(cron = "${nightly:0 0 2 * * *}")
        @Scheduled(cron = "${nightly:0 0 3 * * *}")
        @ScheduledLock("stock")
        public void nightly() {}
    }

    static class Waiting {

        @Scheduled(cron = "0 * * * * *")
        @ScheduledLock(name = "stock", takeOver = true)
        public void frequent() {}

        @Scheduled(cron = "0 0 2 * * *")
        @ScheduledLock(name = "stock", takeOver = true)
        public void nightly() {}
    }

    @Test
    void twoJobsWithOneNameStartWithAWarning(CapturedOutput log) {
        application(Copied.class).run(context -> assertThat(context).hasNotFailed());

        assertThat(log).containsOnlyOnce(WARNING + " 'stock'").contains("Copied.frequent()", "Copied.nightly()");
    }

    @Test
    void twoBeansOfOneClassAreTwoJobs() {
        application()
                .withPropertyValues("nightly=-")
                .withBean("prices", Copied.class)
                .withBean("offers", Copied.class)
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("'prices'", "'offers'"));
    }

    static class SameSchedule {
        @Scheduled(cron = "0 0 2 * * *")
        @ScheduledLock(name = "stock", minHoldTime = "${hold:auto}")
        public void count() {}

        @Scheduled(cron = "${nightly:0 0 2 * * *}")
        @ScheduledLock(name = "stock", minHoldTime = "${hold:auto}")
        public void order() {}
    }

    @Test
    void sameLockAndScheduleFailAtStartupIfOneJobWouldNeverRun() {
        application(SameSchedule.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("count()", "order()", "'stock'", "Give each its own name"));
        application(SameSchedule.class)
                .withPropertyValues("hold=0")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void jobsThatAreDisabledOrWaitForEachOtherGetNone(CapturedOutput log) {
        application(Copied.class)
                .withPropertyValues("nightly=-")
                .run(context -> assertThat(context).hasNotFailed());
        application(Waiting.class).run(context -> assertThat(context).hasNotFailed());

        assertThat(log).doesNotContain(WARNING);
    }
}
