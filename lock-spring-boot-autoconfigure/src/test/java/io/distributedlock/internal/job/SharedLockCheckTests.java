package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.annotation.ScheduledLock;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.annotation.Scheduled;

class SharedLockCheckTests extends SpringJobFixture {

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
    void twoJobsThatWouldSkipEachOtherAreRefused() {
        application(Copied.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll(
                                "'stock'", "Copied.frequent()", "Copied.nightly()", "takeOver = true"));
    }

    static class OneWaits {

        @Scheduled(cron = "0 * * * * *")
        @ScheduledLock("stock")
        public void frequent() {}

        @Scheduled(cron = "0 0 2 * * *")
        @ScheduledLock(name = "stock", takeOver = true)
        public void nightly() {}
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
        @ScheduledLock(name = "stock")
        public void count() {}

        @Scheduled(cron = "${nightly:0 0 2 * * *}")
        @ScheduledLock(name = "stock")
        public void order() {}
    }

    @Test
    void sameLockAndScheduleFailAtStartupIfOneJobWouldNeverRun() {
        application(SameSchedule.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("count()", "order()", "'stock'", "Give each its own name"));
    }

    @Test
    void jobsThatAreDisabledOrWaitForEachOtherStart() {
        application(Copied.class)
                .withPropertyValues("nightly=-")
                .run(context -> assertThat(context).hasNotFailed());
        application(Waiting.class).run(context -> assertThat(context).hasNotFailed());
        application(OneWaits.class).run(context -> assertThat(context).hasNotFailed());
    }

    static class ForEachTenant {

        @ScheduledLock("invoice:#{#tenant}")
        public void bill(String tenant) {}
    }

    static class WithoutSchedule {

        @ScheduledLock(name = "invoice:#{#tenant}", minHoldTime = "6h")
        public void bill(String tenant) {}

        @ScheduledLock("report:#{@environment.getProperty('region', 'eu')}:#{#root.method.name}#1")
        public void report(Object contextOfAnotherScheduler) {}
    }

    @Test
    void jobForEachArgumentNeedsAMinHoldTime() {
        application(ForEachTenant.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("bill(String)", "has no schedule", "set a minHoldTime"));
        application(WithoutSchedule.class).run(context -> assertThat(context).hasNotFailed());
    }
}
