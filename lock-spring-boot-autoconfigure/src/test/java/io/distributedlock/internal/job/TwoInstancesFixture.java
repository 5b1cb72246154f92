package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import java.time.Duration;
import java.time.Instant;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.Scheduled;

/** Two instances of an application with the job "job", which adds one value to {@code seen} in each run. */
abstract class TwoInstancesFixture extends SpringJobFixture {

    static class Nightly extends Recording {

        @Scheduled(cron = "0 0 2 * * *", zone = "UTC")
        @ScheduledLock("job")
        public void run() {
            seen.all.add("run");
        }
    }

    static class Daily extends Recording {

        @Scheduled(fixedRateString = "24h")
        @ScheduledLock("job")
        public void run() {
            seen.all.add("run");
        }
    }

    private final InMemoryLockBackend store = new InMemoryLockBackend();

    ApplicationContextRunner instance(Class<?> job) {
        return application(job).withBean(LockBackend.class, store::anotherClient);
    }

    /** The second instance fires when the lock is free again, and the first on the next day. */
    void assertRunsOnceADay(Class<?> job) {
        scheduler.now = DUE.minusSeconds(1);
        instance(job).run(first -> {
            scheduler.now = DUE.minusSeconds(1);
            instance(job).run(second -> {
                fire(first, DUE, 1);
                fire(second, DUE.plusSeconds(40), 1);
                fire(first, DUE.plus(Duration.ofDays(1)), 2);
            });
        });
    }

    private void fire(ApplicationContext instance, Instant time, int runs) {
        scheduler.now = time;
        ManualScheduler.fire(instance);
        LockEngine locks = instance.getBean(LockEngine.class);
        await().until(() -> locks.held().isEmpty());
        assertThat(seen.all).hasSize(runs);
        locks.forceRelease("job"); // as if its minHoldTime had passed
    }
}
