package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockListener;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.job.DueTime;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;

/** A plain {@code @ScheduledLock} runs each due time or period once, whatever the schedule. */
class PlainAnnotationTests extends TwoInstancesFixture {

    private static final String NIGHTLY = "0 0 2 * * *";

    static class Cron {
        @Scheduled(cron = "${cron}", zone = "UTC")
        @ScheduledLock(name = "job", minHoldTime = "${hold:auto}")
        public void run() {}
    }

    @ParameterizedTest
    @CsvSource({
        "0 0 2 * * *, auto, PT30S",
        "*/2 * * * * *, auto, PT1S",
        "*/2 * * * * *, ' AUTO ', PT1S",
        "*/2 * * * * *, 7s, PT7S"
    })
    void minHoldTimeFitsTheScheduleUnlessItIsExplicit(String cron, String hold, Duration ofDirectCall) {
        List<LockRequest> requests = new CopyOnWriteArrayList<>();
        application(Cron.class)
                .withPropertyValues("cron=" + cron, "hold=" + hold)
                .withBean(LockListener.class, () -> new LockListener() {
                    @Override
                    public LockListener requested(LockRequest request) {
                        requests.add(request);
                        return this;
                    }
                })
                .run(context -> context.getBean(Cron.class).run());

        assertThat(requests).extracting(LockRequest::minHoldTime).containsExactly(ofDirectCall);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAsync
    static class Asynchrony {

        /** Runs the method on another thread, and waits so that the test need not. */
        @Bean
        Executor taskExecutor() {
            return task -> CompletableFuture.runAsync(task, work -> new Thread(work).start())
                    .join();
        }
    }

    static class Asynchronous extends Recording {
        @Async
        @Scheduled(cron = NIGHTLY, zone = "UTC")
        @ScheduledLock("job")
        public void run() {
            seen.all.add(DueTime.current().orElseThrow());
        }
    }

    static class TwoLocks extends Recording {
        @Scheduled(cron = NIGHTLY, zone = "UTC")
        @ScheduledLock({"job", "other"})
        public void run() {
            seen.all.add(DueTime.current().orElseThrow());
        }
    }

    static class TwoSchedules extends Recording {
        @Scheduled(cron = NIGHTLY, zone = "UTC")
        @Scheduled(initialDelayString = "1h")
        @ScheduledLock("job")
        public void run() {
            DueTime.current().ifPresent(seen.all::add);
        }
    }

    private static void minHoldTimePasses(ApplicationContext application) {
        List.of("job", "other").forEach(application.getBean(LockEngine.class)::forceRelease);
    }

    @ParameterizedTest
    @ValueSource(classes = {Asynchronous.class, TwoLocks.class, TwoSchedules.class})
    void lateFiringOfAnotherInstanceIsSkipped(Class<?> job) {
        InMemoryLockBackend store = new InMemoryLockBackend();
        for (int late : List.of(0, 40)) {
            scheduler.now = DUE.minusSeconds(60);
            application(job, Asynchrony.class)
                    .withBean(LockBackend.class, store::anotherClient)
                    .run(context -> {
                        scheduler.now = DUE.plusSeconds(late);
                        context.getBean(ScheduledTaskHolder.class)
                                .getScheduledTasks()
                                .forEach(task -> {
                                    task.getTask().getRunnable().run();
                                    minHoldTimePasses(context);
                                });
                    });
        }

        assertThat(seen.all).containsExactly(DUE);
    }

    static class DailyStream extends Recording {

        @Scheduled(fixedDelayString = "24h")
        @ScheduledLock("job")
        public Mono<Void> run() {
            return Mono.fromRunnable(() -> seen.all.add("run"));
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Nightly.class, Daily.class, DailyStream.class})
    void instancesShareEachRun(Class<?> job) {
        assertRunsOnceADay(job);
    }

    static class AtStartup extends Recording {
        @Scheduled(fixedDelay = Long.MAX_VALUE)
        @ScheduledLock("job")
        public void run() {
            seen.all.add("run");
        }
    }

    static class AfterAYear extends Recording {
        @Scheduled(fixedDelay = 365, timeUnit = TimeUnit.DAYS)
        @ScheduledLock("job")
        public void run() {
            seen.all.add("run");
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {AtStartup.class, AfterAYear.class})
    void endlessPeriodRunsAtEachStartupAndIsNeverOverdue(Class<?> job) {
        InMemoryLockBackend store = new InMemoryLockBackend();
        for (int deployment = 0; deployment < 2; deployment++) {
            application(job).withBean(LockBackend.class, store::anotherClient).run(context -> {
                ManualScheduler.fire(context);
                minHoldTimePasses(context);
                assertThat(context.getBean(ScheduledJobs.class).status()).isEmpty();
            });
        }

        assertThat(seen.all).hasSize(2);
    }

    static class Bare {
        @Scheduled(cron = "${cron}")
        @DistributedLock(name = "job", waitTime = "${wait:}")
        public void run() {}
    }

    @Test
    void bareDistributedLockFailsAtStartupUnlessItWaitsOrIsOff() {
        application(Bare.class)
                .withPropertyValues("cron=" + NIGHTLY)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("Bare.run()", "use @ScheduledLock", "set a waitTime"));
        application(Bare.class)
                .withPropertyValues("cron=" + NIGHTLY, "wait=5s")
                .run(context -> assertThat(context).hasNotFailed());
        application(Bare.class)
                .withPropertyValues("cron=-")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @DistributedLock(name = "all", waitTime = "5s")
    static class NotPublic extends Recording {

        @Autowired
        LockManager locks;

        @Scheduled(cron = NIGHTLY, zone = "UTC")
        void job() {
            seen.all.add("job " + locks.currentAll().size());
        }

        @EventListener
        void listener(String event) {
            seen.all.add(event + " " + locks.currentAll().size());
        }

        @Transactional
        void helper() {
            seen.all.add("helper " + locks.currentAll().size());
        }
    }

    @Test
    void lockOnAClassCoversItsJobsAndListenersThatAreNotPublic() {
        application(NotPublic.class).run(context -> {
            fireAt(DUE, context);
            context.publishEvent("listener");
            context.getBean(NotPublic.class).helper();
        });

        assertThat(seen.all).containsExactly("job 1", "listener 1", "helper 0");
    }
}
